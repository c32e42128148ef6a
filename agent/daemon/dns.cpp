#include "agent/daemon/dns.hpp"

#include <sstream>

#include "agent/daemon/mint.hpp"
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

Result<std::unique_ptr<dns::DnsServer>> start_dns_server(const Config& config,
                                                         const io::Interfaces& interfaces,
                                                         const Uuid& node_id, ServerHost* server,
                                                         RpcPort& rpc) {
    const auto addresses = dns_addresses(config.dns.address, interfaces);
    if (!addresses) return tl::unexpected{addresses.error()};
    const Credential own = server ? Credential{} : node_credential(config, node_id);
    const auto ask_catalog = [&config, server, &rpc, own](schema::Request request,
                                                          OnResponse on_response) {
        request.set_request_id(mint_id().raw());
        request.set_region(config.region);
        if (server)
            return server->front_end().ask_as_server(std::move(request), std::move(on_response));
        request.mutable_authentication()->set_node_id(own.node_id);
        request.mutable_authentication()->set_node_secret(own.node_secret);
        return rpc.ask(std::make_shared<const schema::Request>(std::move(request)),
                       std::move(on_response));
    };
    auto started = dns::DnsServer::start(config.dns, *addresses,
                                         {ask_catalog, std::bind_front(&RpcPort::abandon, &rpc)});
    if (!started) return tl::unexpected{started.error()};
    for (const io::Ip& address : *addresses) {
        log(LogLevel::info, "dns",
            "this agent answers SERVICE.service." + config.dns.domain + " at " +
                io::join_address(address.text(), config.dns.port) +
                (address.is_loopback() ? "" : ", to every client that reaches this port"));
    }
    return started;
}

}  // namespace drover::agent
