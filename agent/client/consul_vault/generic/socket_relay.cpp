#include "agent/client/consul_vault/socket_relay.hpp"

namespace drover::agent::external {

Result<std::shared_ptr<SocketRelay>> open_relay(const std::string& /*directory*/,
                                                const std::string& /*name*/,
                                                const std::string& /*target*/) {
    return nullptr;
}

}  // namespace drover::agent::external
