// See fingerprint.hpp.
#include "agent/client/consul_vault/fingerprint.hpp"

#include <utility>

#include "engine/base/text.hpp"

namespace drover::agent::external {
namespace {

constexpr Duration search_pause_max = std::chrono::seconds{5};
constexpr Duration found_pause = std::chrono::minutes{1};
// These parameters make standby and sealed servers answer with success, so that they report their
// version too.
constexpr const char* vault_health =
    "/v1/sys/health?drsecondarycode=299&performancestandbycode=299&sealedcode=299&standbycode=299&"
    "uninitcode=299";

// Returns null if the response did not come from Consul.
Json consul_attributes(const Json& self, const std::string& prefix) {
    const Json& config = member(self, "Config");
    const Json& details = member(self, "DebugConfig");
    const std::string version = text_in(config, "Version");
    if (version.empty()) return {};
    const bool is_enterprise = version.find("+ent") != std::string::npos;
    const auto word = [](bool truth) { return truth ? "true" : "false"; };
    Json found = Json::Object{{prefix + "version", version},
                              {prefix + "sku", is_enterprise ? "ent" : "oss"},
                              {prefix + "ft.namespaces", word(is_enterprise)},
                              {prefix + "server", word(truth_in(config, "Server"))},
                              {prefix + "connect", word(truth_in(details, "ConnectEnabled"))},
                              {prefix + "datacenter", text_in(config, "Datacenter")},
                              {prefix + "revision", text_in(config, "Revision")},
                              {"unique." + prefix + "name", text_in(config, "NodeName")}};
    if (details.find("GRPCPort") != nullptr)
        found.set(prefix + "grpc", std::to_string(number_in(details, "GRPCPort")));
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
bool merge_attributes(const Json& found, ClusterFingerprinter::Attributes& all) {
    constexpr std::size_t value_size_max = 256;
    bool has_changed = false;
    for (const auto& one : members_of(found)) {
        const std::string value = clean_text(text_in(found, one.first), value_size_max);
        has_changed |= std::exchange(all[one.first], value) != value;
    }
    return has_changed;
}

}  // namespace

std::string ClusterFingerprinter::Target::key() const {
    return (endpoint->product == Product::vault ? "vault." : "consul.") +
           (cluster == "default" ? "" : cluster + ".");
}

ClusterFingerprinter::ClusterFingerprinter(const Context& around)
    : context_{around}, records_{around.folder / "attributes"} {
    const auto begin = [&](const Target& sought) {
        if (!merge_attributes(records_.load(sought.key()), attributes_))
            unasked_.insert(sought.key());
        look(sought, 0);
    };
    for (const auto& [name, one] : around.clusters.consul) begin({&one.endpoint, name, one.token});
    for (const auto& [name, one] : around.clusters.vault) begin({&one.endpoint, name, ""});
}

void ClusterFingerprinter::when_known(Duration timeout, OnAttributes then) {
    on_known_ = std::move(then);
    context_.loop.after(unasked_.empty() ? Duration{} : timeout, [this] { report_initial(); });
}

void ClusterFingerprinter::report_initial() {
    if (const auto then = std::exchange(on_known_, {})) then(attributes_);
}

void ClusterFingerprinter::follow(OnAttributes on_change) {
    on_change_ = std::move(on_change);
    on_change_(attributes_);
}

void ClusterFingerprinter::look(const Target& sought, unsigned failures) {
    const bool is_vault = sought.endpoint->product == Product::vault;
    const Call call{"GET", is_vault ? vault_health : "/v1/agent/self", sought.token};
    context_.loop.send(*sought.endpoint, call, [=, this](const Answer& answer) {
        const Json found = is_vault ? vault_attributes(answer.json, sought.key())
                                    : consul_attributes(answer.json, sought.key());
        if (merge_attributes(found, attributes_)) {
            records_.save(sought.key(), found);
            if (on_change_) on_change_(attributes_);
        }
        if (found.is_null() && failures == 0) {
            context_.warnings.warn(
                (answer.ok() ? sought.endpoint->address + " reports no version" : answer.error) +
                "; retrying");
        }
        unasked_.erase(sought.key());
        if (unasked_.empty()) report_initial();
        const unsigned failed = found.is_null() ? failures + 1 : 0;
        context_.loop.after(failed == 0 ? found_pause : pause_after(failed, search_pause_max),
                            [=, this] { look(sought, failed); });
    });
}

}  // namespace drover::agent::external
