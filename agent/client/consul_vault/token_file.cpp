#include "agent/client/consul_vault/token_file.hpp"

#include "agent/client/task_dir/safe_path.hpp"

namespace drover::agent::external {

// The file is world-readable, because a container may run as any user. The permissions of the
// parent directories keep other users out.
Result<void> write_token_file(const std::string& alloc_dir, const consul_vault::TaskName& task,
                              const consul_vault::Token& token, bool is_root) {
    const bool is_vault = token.product == consul_vault::Product::vault;
    const auto place =
        resolve_safe_path(drivers::AllocDir{alloc_dir, task.first}, task.second,
                          is_vault ? "secrets/vault_token" : "secrets/consul_token", is_root);
    if (!place) return tl::unexpected{place.error()};
    return write_safe_path(*place, token.secret, {.mode = 0644});
}

}  // namespace drover::agent::external
