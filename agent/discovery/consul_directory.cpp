#include "agent/discovery/consul_directory.hpp"

#include "engine/base/percent_encoding.hpp"
#include "engine/consul_vault/consul_registration.hpp"
#include "io/net/address.hpp"
#include "io/net/ip.hpp"

namespace drover::agent {
namespace {

using external::Json;

// Nomad's servers may be in the catalog too, and they lack this key.
constexpr const char* region_meta_key = "drover-region";
constexpr std::size_t datacenters_max = 9;
constexpr std::size_t catalog_bytes_max = std::size_t{4} << 20;

// A service without an address has that of its node.
std::string address_in(const Json& entry) {
    const std::string host = external::text_in(entry, "ServiceAddress");
    return io::join_address(host.empty() ? external::text_in(entry, "Address") : host,
                            static_cast<std::uint16_t>(external::number_in(entry, "ServicePort")));
}

}  // namespace

external::Call ConsulDirectory::call(const char* method, std::string target, Json body) const {
    return {method, std::move(target), consul_.token, consul_.space, std::move(body)};
}

external::Answer ConsulDirectory::send(const char* method, std::string target, Json body) const {
    external::Call request = call(method, std::move(target), std::move(body));
    if (request.target.starts_with("/v1/catalog/")) request.answer_bytes_max = catalog_bytes_max;
    return external::send_and_wait(consul_.endpoint, request, stopping_);
}

Json ConsulDirectory::registration(const std::string& role, const std::string& tag,
                                   const Endpoint& endpoint) const {
    const external::AgentService& service = role == "server" ? consul_.server : consul_.client;
    const auto bound = io::split_address(endpoint.listen.front()),
               advertised = io::split_address(endpoint.advertised);
    const auto ip = bound ? io::Ip::parse(bound->host) : std::nullopt;
    const std::string& target = consul_.checks_use_advertise || !ip || ip->is_unspecified()
                                    ? endpoint.advertised
                                    : endpoint.listen.front();
    Json check = Json::Object{{"Name", tag == "http"  ? service.http_check_name
                                       : tag == "rpc" ? consul_.rpc_check_name
                                                      : consul_.serf_check_name},
                              {"Interval", "10s"},
                              {"Timeout", "5s"}};
    // Consul has no client certificate for an agent that demands one.
    if (const TlsBlock& tls = config_.security.tls;
        tag == "http" && !(tls.http && tls.verify_https_client)) {
        check.set("HTTP",
                  (tls.http ? "https://" : "http://") + target + "/v1/agent/health?type=" + role);
        check.set("TLSSkipVerify", true);
    } else {
        check.set("TCP", target);
    }
    if (service.failures_before_critical > 0)
        check.set("FailuresBeforeCritical", service.failures_before_critical);
    if (service.failures_before_warning > 0)
        check.set("FailuresBeforeWarning", service.failures_before_warning);
    Json::Array tags{tag};
    tags.insert(tags.end(), consul_.tags.begin(), consul_.tags.end());
    return Json::Object{
        {"ID", "_drover-" + role + "-" + config_.name + "-" + tag},
        {"Name", service.name},
        {"Tags", std::move(tags)},
        {"Address", advertised.value().host},
        {"Port", std::stoi(advertised.value().port)},
        {"Meta", Json::Object{{"external-source", "nomad"}, {region_meta_key, config_.region}}},
        {"Check", std::move(check)}};
}

Result<void> ConsulDirectory::advertise(const Addressing& addresses) {
    const external::Answer listed = send("GET", "/v1/agent/services");
    if (!listed.ok()) return listed.failure();
    Json::Array all;
    if (config_.server.enabled)
        all = {registration("server", "http", addresses.http),
               registration("server", "rpc", addresses.rpc),
               registration("server", "serf", addresses.serf)};
    if (config_.client.enabled) all.push_back(registration("client", "http", addresses.http));
    for (const Json& one : all) {
        const auto [id, is_new] = registered_.insert(external::text_in(one, "ID"));
        if (!is_new && consul_vault::is_registered_as(external::member(listed.json, *id), one))
            continue;
        if (const auto answer = send("PUT", "/v1/agent/service/register", one); !answer.ok())
            return answer.failure();
    }
    return {};
}

void ConsulDirectory::withdraw() {
    for (const std::string& id : std::exchange(registered_, {})) {
        const auto request = call("PUT", "/v1/agent/service/deregister/" + percent_encoded(id));
        if (external::send_and_wait(consul_.endpoint, request).status == 0) return;
    }
}

// Consul sorts its datacenters by distance, so the agent's own comes first.
Result<std::vector<std::string>> ConsulDirectory::servers(const std::string& tag) const {
    const external::Answer datacenters = send("GET", "/v1/catalog/datacenters");
    if (!datacenters.ok()) return datacenters.failure();
    const std::size_t enough =
        config_.server.enabled ? std::max(config_.server.bootstrap_expect, 2U) : 1;
    std::vector<std::string> found, unmarked;
    Result<void> status;
    for (std::size_t asked = 0; const Json& name : external::items_of(datacenters.json)) {
        if (name.text() == nullptr || ++asked > datacenters_max || found.size() >= enough) break;
        const auto answer =
            send("GET", "/v1/catalog/service/" + percent_encoded(consul_.server.name) +
                            "?stale&tag=" + tag + "&dc=" + percent_encoded(*name.text()));
        if (!answer.ok()) status = answer.failure();
        for (const Json& one : external::items_of(answer.json)) {
            const std::string region =
                external::text_in(external::member(one, "ServiceMeta"), region_meta_key);
            if (region == config_.region) found.push_back(address_in(one));
            if (region.empty() && !external::text_in(one, "ServiceID").starts_with("_nomad-server"))
                unmarked.push_back(address_in(one));
        }
    }
    // A server would federate with another region, whereas a node moves on to the next address.
    if (!config_.server.enabled) found.insert(found.end(), unmarked.begin(), unmarked.end());
    if (found.empty() && !status) return tl::unexpected{status.error()};
    return found;
}

}  // namespace drover::agent
