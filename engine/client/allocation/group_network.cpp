#include "engine/client/allocation/group_network.hpp"

#include "engine/client/allocation/redirection.hpp"
#include "engine/client/records/assignment.hpp"
#include "engine/client/task/environment.hpp"
#include "engine/schema/objects/mesh.hpp"

namespace drover::client {
namespace {

void apply(const Interpolation& known, schema::NetworkResource& network) {
    network.set_hostname(known.text(network.hostname()));
    for (auto* list :
         {network.mutable_dns()->mutable_servers(), network.mutable_dns()->mutable_searches(),
          network.mutable_dns()->mutable_options()}) {
        for (std::string& text : *list) text = known.text(text);
    }
    for (auto& argument : *network.mutable_cni()->mutable_args())
        argument.set_value(known.text(argument.value()));
}

}  // namespace

bool has_own_network(const Assignment& assignment) {
    return !schema::is_on_host_network(assignment.group());
}

std::shared_ptr<const schema::NetworkResource> group_network(const Config& config,
                                                             const Assignment& assignment) {
    const auto& networks = assignment.group().networks();
    if (networks.empty()) return nullptr;
    auto network = std::make_shared<schema::NetworkResource>(networks[0]);
    const bool has_dns = network->has_dns(), has_cni = network->has_cni();
    apply(group_interpolation(config, assignment), *network);
    if (!has_dns) network->clear_dns();
    if (!has_cni) network->clear_cni();
    add_redirection(*config.node, assignment.group(), *assignment.allocation(), *network);
    return network;
}

}  // namespace drover::client
