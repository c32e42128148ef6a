// Writes a task's Consul or Vault token into its secrets directory.
#pragma once

#include <string>

#include "engine/consul_vault/boundary.hpp"

namespace drover::agent::external {

// For `is_root`, see resolve_safe_path().
[[nodiscard]] Result<void> write_token_file(const std::string& alloc_dir,
                                            const consul_vault::TaskName& task,
                                            const consul_vault::Token& token, bool is_root);

}  // namespace drover::agent::external
