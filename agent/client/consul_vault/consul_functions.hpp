// Implements the template functions that read Consul's catalog and KV store with blocking queries.
#pragma once

#include "agent/client/templates/lookup.hpp"
#include "agent/cloud/consul_vault_calls.hpp"

namespace drover::agent::external {

struct ConsulAccess {
    std::function<void(io::Strand::Task)> post;
    io::HttpLoop* loop;  // to be used only inside posted work
    const ConsulCluster* cluster;
    std::string token, space;
    Duration wait;
    TemplateRetry retry;
    Duration max_stale;
};

void add_consul_functions(const ConsulAccess& access, go_template::Functions& all,
                          lookups::LookupResolver& resolver);

}  // namespace drover::agent::external
