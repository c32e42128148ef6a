#include "engine/consul_vault/fingerprint.hpp"

#include <utility>

#include "engine/base/quoted.hpp"
#include "engine/base/text.hpp"
#include "engine/consul_vault/parts.hpp"
#include "engine/schema/objects/mesh.hpp"

namespace drover::consul_vault {
namespace {

constexpr Duration search_pause_max = std::chrono::seconds{5};
constexpr Duration found_pause = std::chrono::minutes{1};
// These parameters make standby and sealed servers answer with success, so that they report their
// version too.
constexpr const char* vault_health =
    "/v1/sys/health?drsecondarycode=299&performancestandbycode=299&sealedcode=299&standbycode=299&"
    "uninitcode=299";

void add_mesh_attributes(const Json& self, const std::string& prefix,
                         const ConsulSettings& settings, Json& found) {
    const Json& details = member(self, "DebugConfig");
    // Since Consul 1.14, gRPC with TLS has a port of its own.
    const std::int64_t plain = number_in(details, "GRPCPort"),
                       secure = number_in(details, "GRPCTLSPort");
    const bool takes_secure =
        secure > 0 && settings.can_use_grpc_tls && (settings.uses_tls || plain <= 0);
    if (details.find("GRPCPort") != nullptr)
        found.set(prefix + "grpc", std::to_string(takes_secure ? secure : plain));
    if (secure > 0) found.set(prefix + "grpc_tls", std::to_string(secure));
    if (const auto& versions =
            items_of(member(member(member(self, "xDS"), "SupportedProxies"), "envoy"));
        !versions.empty())
        found.set(prefix + "envoy_version", versions.front());
    if (details.find("DNSPort") != nullptr)
        found.set(prefix + "dns.port", std::to_string(number_in(details, "DNSPort")));
    constexpr std::string_view scheme = "udp://";
    for (const Json& url : items_of(member(details, "DNSAddrs"))) {
        if (url.text() == nullptr || !url.text()->starts_with(scheme)) continue;
        std::string host =
            url.text()->substr(scheme.size(), url.text()->rfind(':') - scheme.size());
        std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
        if (!host.starts_with("127.") && host != "::1")
            found.set("unique." + prefix + "dns.addr", host);
    }
}

// Returns null if the response did not come from Consul.
Json consul_attributes(const Json& self, const std::string& prefix,
                       const ConsulSettings& settings) {
    const Json& config = member(self, "Config");
    const Json& details = member(self, "DebugConfig");
    const std::string version = text_in(config, "Version");
    if (version.empty()) return {};
    const bool is_enterprise = version.contains("+ent");
    const auto word = [](bool truth) { return truth ? "true" : "false"; };
    Json found = Json::Object{{prefix + "version", version},
                              {prefix + "sku", is_enterprise ? "ent" : "oss"},
                              {prefix + "ft.namespaces", word(is_enterprise)},
                              {prefix + "server", word(truth_in(config, "Server"))},
                              {prefix + "connect", word(truth_in(details, "ConnectEnabled"))},
                              {prefix + "datacenter", text_in(config, "Datacenter")},
                              {prefix + "revision", text_in(config, "Revision")},
                              {"unique." + prefix + "name", text_in(config, "NodeName")}};
    add_mesh_attributes(self, prefix, settings, found);
    if (const Json& segment = member(member(member(self, "Member"), "Tags"), "segment");
        segment.text() != nullptr)
        found.set(prefix + "segment", segment);
    const std::string partition = text_in(config, "Partition");
    if (is_enterprise || !partition.empty())
        found.set(prefix + "partition", partition.empty() ? "default" : partition);
    return found;
}

Json vault_attributes(const Json& health, const std::string& prefix) {
    const std::string version = text_in(health, "version");
    if (version.empty()) return {};
    Json found = Json::Object{{prefix + "version", version}, {prefix + "accessible", "true"}};
    for (const char* const name : {"cluster_id", "cluster_name"}) {
        if (!text_in(health, name).empty()) found.set(prefix + name, text_in(health, name));
    }
    return found;
}

// Returns true if any attribute changed.
bool merge_attributes(const Json& found, Attributes& all) {
    constexpr std::size_t value_size_max = 256;
    bool has_changed = false;
    for (const auto& one : members_of(found)) {
        const std::string value = clean_text(text_in(found, one.first), value_size_max);
        has_changed |= std::exchange(all[one.first], value) != value;
    }
    return has_changed;
}

std::string prefix_of(const Cluster& cluster) {
    return (cluster.product == Product::vault ? "vault." : "consul.") +
           (cluster.name == "default" ? "" : cluster.name + ".");
}

}  // namespace

void set_attributes(schema::Node& node, Attributes attributes) {
    for (auto& [name, value] : attributes) {
        if (name.ends_with(".dns.addr") && (value == "0.0.0.0" || value == "::"))
            value = schema::attribute_of(node, "unique.network.ip-address");
    }
    schema::set_attributes(node, attributes);
}

std::string Fingerprinter::partition_query(const std::string& cluster) const {
    const auto found = attributes_.find(prefix_of({Product::consul, cluster}) + "partition");
    return consul_vault::partition_query(found == attributes_.end() ? "" : found->second);
}

void Fingerprinter::begin(Turn& turn, const std::vector<Json>& records) {
    const auto begin_with = [&](const Cluster& cluster) {
        const std::string prefix = prefix_of(cluster);
        bool is_known = false;
        for (const Json& record : records) {
            if (record.find(prefix + "version") != nullptr)
                is_known |= merge_attributes(record, attributes_);
        }
        if (!is_known) unasked_.insert(prefix);
        look(turn, cluster, 0);
    };
    for (const auto& one : turn.settings.consul) begin_with({Product::consul, one.first});
    for (const auto& one : turn.settings.vault) begin_with({Product::vault, one.first});
}

void Fingerprinter::look(Turn& turn, const Cluster& cluster, unsigned failures) {
    const Call call =
        cluster.product == Product::vault
            ? Call{"GET", vault_health}
            : Call{"GET", "/v1/agent/self", turn.settings.consul.at(cluster.name).token};
    turn.send(cluster, call, [=](Turn& later, const Answer& answer) {
        later.parts.fingerprinter.take(later, cluster, answer, failures);
    });
}

void Fingerprinter::take(Turn& turn, const Cluster& cluster, const Answer& answer,
                         unsigned failures) {
    const bool is_vault = cluster.product == Product::vault;
    const std::string prefix = prefix_of(cluster);
    const Json found =
        is_vault ? vault_attributes(answer.json, prefix)
                 : consul_attributes(answer.json, prefix, turn.settings.consul.at(cluster.name));
    if (merge_attributes(found, attributes_)) {
        turn.save(RecordKind::attributes, prefix, found);
        turn.effects.emplace_back(AttributesChanged{attributes_});
        if (found.find(prefix + "grpc_tls") != nullptr &&
            schema::port_number(text_in(found, prefix + "grpc")) == 0)
            turn.warn(
                "Consul offers gRPC only with TLS, so this node gets no Connect proxy; set "
                "consul.grpc_ca_file");
    }
    if (found.is_null() && failures == 0) {
        const std::string name = (is_vault ? "the Vault cluster " : "the Consul cluster ") +
                                 drover::quoted(cluster.name);
        turn.warn((answer.ok() ? name + " reports no version" : answer.error) + "; retrying");
    }
    unasked_.erase(prefix);
    const unsigned failed = found.is_null() ? failures + 1 : 0;
    turn.after(failed == 0 ? found_pause : pause_after(failed, search_pause_max),
               [=](Turn& later) { look(later, cluster, failed); });
}

}  // namespace drover::consul_vault
