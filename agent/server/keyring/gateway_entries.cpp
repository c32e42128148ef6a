#include "agent/server/keyring/gateway_entries.hpp"

#include "agent/cloud/consul_vault_calls.hpp"
#include "engine/base/quoted.hpp"
#include "engine/consul_vault/consul_registration.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/features.hpp"

namespace drover::agent::secrets {
namespace {

Result<external::ConsulCluster> consul_named(const Config& config, const std::string& name) {
    if (name == "default") return external::own_consul(config);
    const auto all = external::usable_clusters(config);
    if (all && all->consul.contains(name)) return all->consul.at(name);
    return fail(Errc::invalid_argument,
                "the server needs a consul block named " + drover::quoted(name));
}

Result<void> write_entry(const external::ConsulCluster& consul,
                         const consul_vault::GatewayEntry& entry) {
    const std::string& space = entry.space.empty() ? consul.space : entry.space;
    const auto answer = external::send_and_wait(
        consul.endpoint, {"PUT", "/v1/config" + consul_vault::partition_query(entry.partition),
                          consul.token, space == "default" ? "" : space, entry.body});
    return answer.ok()
               ? Result<void>{}
               : fail(answer.status == 0 ? Errc::internal : Errc::invalid_argument, answer.error);
}

}  // namespace

bool may_have_gateway_entries(const Config& config, const schema::Request& request) {
    if (request.check_only()) return false;
    if (request.has_revert_job())
        return config.takes_over || config.needs_consul() ||
               (config.external && !config.external->consul.empty());
    return !consul_vault::gateway_entries(request.register_job().job()).empty();
}

Result<void> write_gateway_entries(const Config& config, BlockingRequests& requests,
                                   const schema::Request& request) {
    const auto level = requests.feature_level(request.consistency());
    if (!level || *level < state::connect_level) return level.map([](std::uint32_t) {});
    schema::Request trial = request;
    trial.clear_request_id();
    trial.set_check_only(true);
    const auto checked = requests.on_behalf(request, std::move(trial));
    if (!checked) return tl::unexpected{checked.error()};
    for (const auto& entry :
         consul_vault::gateway_entries((*checked)->write_checked().drafted().job())) {
        const auto done = consul_named(config, entry.cluster).and_then([&](const auto& consul) {
            return write_entry(consul, entry);
        });
        if (!done)
            return fail(
                done.error().code,
                "gateway " + drover::quoted(external::text_in(entry.body, "Name")) +
                    ": its configuration entry is not written to Consul: " + done.error().message);
    }
    return {};
}

}  // namespace drover::agent::secrets
