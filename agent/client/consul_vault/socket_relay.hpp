// Relays the bytes between a Unix socket in an allocation and Consul, which the allocation's
// network cannot reach.
#pragma once

#include <memory>
#include <string>

#include "engine/base/result.hpp"

namespace drover::agent::external {

class SocketRelay;

// `target` is HOST:PORT or unix://PATH. The relay and its connections end with the pointer. Systems
// without such networks return null.
[[nodiscard]] Result<std::shared_ptr<SocketRelay>> open_relay(const std::string& directory,
                                                              const std::string& name,
                                                              const std::string& target);

}  // namespace drover::agent::external
