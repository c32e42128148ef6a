// Starts the agent's DNS server, and chooses the credentials with which it reads the service
// catalogue.
#include <sstream>

#include "agent/daemon/agent_impl.hpp"
#include "agent/log/log.hpp"
#include "agent/streams/node_request.hpp"
#include "engine/schema/request.pb.h"
#include "io/address_template/template.hpp"
#include "io/net/address.hpp"

namespace drover::agent {
namespace {

Result<std::vector<io::Ip>> dns_addresses(const std::string& configured,
                                          const io::Interfaces& host_interfaces) {
    const auto refuse = [&](const std::string& reason) {
        return fail(Errc::invalid_argument, "dns.address \"" + configured + "\": " + reason);
    };
    const auto text = io::expand_template(configured, host_interfaces);
    if (!text) return refuse(text.error().message);
    std::vector<io::Ip> addresses;
    std::istringstream words{*text};
    for (std::string word; words >> word;) {
        const auto ip = io::Ip::parse(word);
        if (!ip) return refuse("write IP addresses without ports, separated by spaces");
        addresses.push_back(*ip);
    }
    if (addresses.empty()) return refuse("it names no address of this machine; write 127.0.0.1");
    return addresses;
}

}  // namespace

Result<void> Agent::Impl::start_dns() {
    if (!config_.dns.enabled) return {};
    const auto addresses = dns_addresses(config_.dns.address, interfaces);
    if (!addresses) return tl::unexpected{addresses.error()};
    const Credential own = server ? Credential{} : node_credential(config_, node_id);
    const auto ask_catalog = [this, own](schema::Request request, OnResponse on_response) {
        request.set_request_id(mint().raw());
        request.set_region(config_.region);
        if (server)
            return server->front_end().ask_as_server(std::move(request), std::move(on_response));
        request.mutable_authentication()->set_node_id(own.node_id);
        request.mutable_authentication()->set_node_secret(own.node_secret);
        return ask(std::make_shared<const schema::Request>(std::move(request)),
                   std::move(on_response));
    };
    auto started = dns::DnsServer::start(
        config_.dns, *addresses, {ask_catalog, [this](RequestHandle handle) { abandon(handle); }});
    if (!started) return tl::unexpected{started.error()};
    dns_server = std::move(*started);
    for (const io::Ip& address : *addresses) {
        log(LogLevel::info, "dns",
            "this agent answers SERVICE.service." + config_.dns.domain + " at " +
                io::join_address(address.text(), config_.dns.port) +
                (address.is_loopback() ? "" : ", to every client that reaches this port"));
    }
    return {};
}

}  // namespace drover::agent
