// Settings that promise to keep others out. This release keeps none of these promises, so an agent
// that was told to give one does not start: an open door that looks shut is worse than an open one.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::agent {

class ConfigBlock;

struct Protection {
    bool acl{};                  // acl.enabled
    bool tls_http{}, tls_rpc{};  // tls.http, tls.rpc
    std::string gossip_key;      // server.encrypt
};

void read_acl(ConfigBlock& block, Protection& protection, std::vector<std::string>& idle);
void read_tls(ConfigBlock& block, Protection& protection, std::vector<std::string>& idle);

[[nodiscard]] Result<void> check_protection(const Protection& promised);
// What to say once at the start of an agent that others can reach; empty where they cannot.
[[nodiscard]] std::string warn_of_open_door(const std::vector<std::string>& listening);

}  // namespace drover::agent
