#include "agent/client/network/networks.hpp"
#include "agent/client/network/leases.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <filesystem>

#include "agent/client/network/cni_chain.hpp"
#include "agent/client/network/cni_lists.hpp"
#include "agent/client/network/firewall.hpp"
#include "agent/client/network/netns.hpp"
#include "engine/base/base64.hpp"
#include "engine/base/strings.hpp"
#include "engine/consul_vault/json.hpp"
#include "io/os/files/posix.hpp"

namespace drover::network {
namespace {

using consul_vault::items_of;
using consul_vault::member;
using consul_vault::text_in;
using schema::JsonValue;

constexpr const char* record_name = "record";
constexpr std::size_t record_max = 16U << 20U;

// This file lock lets only one plugin chain run at a time on the machine, because all its agents
// share the firewall.
class Lock {
public:
    explicit Lock(int flags = 0)
        : file_{::open("/run/drover-networks.lock", O_RDWR | O_CREAT | O_CLOEXEC, 0600)} {
        while (file_.valid() && !is_held_) {
            is_held_ = ::flock(file_.get(), LOCK_EX | flags) == 0;
            if (!is_held_ && errno != EINTR) break;
        }
    }
    [[nodiscard]] bool is_held() const { return is_held_; }

private:
    drivers::UniqueFd file_;
    bool is_held_ = false;
};

std::vector<std::string> texts_in(const JsonValue& object, std::string_view name) {
    std::vector<std::string> texts;
    for (const JsonValue& one : items_of(member(object, name))) {
        if (one.text() != nullptr) texts.push_back(*one.text());
    }
    return texts;
}

// Each port is mapped for TCP and UDP, because a job does not specify the protocol.
JsonValue port_mappings(const NetworkSpec& spec, bool everywhere) {
    JsonValue::Array mappings;
    for (const Port& port : spec.ports) {
        for (const char* const protocol : {"tcp", "udp"}) {
            JsonValue::Object mapping{{"hostPort", port.host_port},
                                      {"containerPort", port.inner_port},
                                      {"protocol", protocol}};
            if (!everywhere && !port.host_ip.empty()) mapping.emplace_back("hostIP", port.host_ip);
            mappings.emplace_back(std::move(mapping));
        }
    }
    return JsonValue::Object{{"portMappings", std::move(mappings)}};
}

std::string arguments_of(const NetworkSpec& spec) {
    std::string text = "IgnoreUnknown=true";
    for (const auto& [key, value] : spec.arguments) text += ";" + key + "=" + value;
    return text;
}

// Extracts the addresses and DNS settings from a CNI result. The addresses are assumed to belong to
// the interface that the plugins were asked to create.
NetworkStatus status_from_result(const JsonValue& result) {
    NetworkStatus made;
    for (const JsonValue& one : items_of(member(result, "ips"))) {
        std::string address = text_in(one, "address");
        address.resize(std::min(address.find('/'), address.size()));
        const bool v6 = address.contains(':');
        std::string& target = v6 ? made.address_v6 : made.address;
        if (target.empty()) target = std::move(address);
    }
    if (!made.address.empty() || !made.address_v6.empty()) made.interface = Call{}.interface;
    const JsonValue& dns = member(result, "dns");
    made.dns = {texts_in(dns, "nameservers"), texts_in(dns, "search"), texts_in(dns, "options")};
    return made;
}

bool has_ports(const Chain& chain) {
    return !items_of(member(chain.runtime, "portMappings")).empty();
}

// Returns true if bridge_list() generated the chain's configuration. Other configurations come from
// the operator.
bool is_of_bridge(const Chain& chain, const BridgeOptions& bridge) {
    const JsonValue::Array& plugins = items_of(member(chain.list, "plugins"));
    return text_in(chain.list, "name") == bridge.name && plugins.size() == 3 &&
           text_in(plugins[1], "iptablesAdminChainName") == admin_chain;
}

bool needs_netns(const std::string& mode) { return !mode.empty() && mode != "host"; }

std::string hostname_of(const NetworkSpec& spec) {
    return spec.hostname.empty() ? spec.allocation.substr(0, 8) : spec.hostname;
}

}  // namespace

struct Networks::Record {
    std::string hostname;
    std::string arguments;
    Chain chain;
    bool finished = false;
    bool is_adopted = false;
};

Folders folders_in(const std::string& path) {
    return split<std::string>(path, ':', EmptyParts::skip);
}

Networks::Networks(NetworkOptions options, std::string folder, std::string spaces)
    : options_{std::move(options)},
      plugins_{folders_in(options_.plugin_path)},
      folder_{std::move(folder)},
      spaces_{std::move(spaces)} {}

std::string Networks::folder_of(const std::string& allocation) const {
    return folder_ + "/" + allocation;
}
std::string Networks::netns_path_of(const std::string& allocation) const {
    return spaces_ + "/" + allocation;
}

Result<std::optional<Networks::Record>> Networks::read(const std::string& allocation) const {
    const std::string path = folder_of(allocation) + "/" + record_name;
    const auto text = drivers::read_file(path, record_max);
    if (!text && text.error().code == Errc::not_found) return std::nullopt;
    if (!text) return tl::unexpected{text.error()};
    auto value = schema::parse_json(*text);
    const bool sound = value && value->find("list") != nullptr && value->find("begun") != nullptr &&
                       value->find("begun")->integer() != nullptr;
    if (!sound) return fail(Errc::corrupt, path + " is damaged; remove its folder");
    Record record;
    record.hostname = text_in(*value, "hostname");
    record.arguments = text_in(*value, "arguments");
    record.chain.list = *value->find("list");
    record.chain.runtime = member(*value, "runtime");
    record.chain.result = member(*value, "result");
    record.chain.begun = static_cast<std::size_t>(*value->find("begun")->integer());
    record.finished = value->find("finished") != nullptr;
    record.is_adopted = value->find("adopted") != nullptr;
    return record;
}

Result<void> Networks::write(const std::string& allocation, const Record& record) const {
    JsonValue::Object value{{"hostname", record.hostname},
                            {"arguments", record.arguments},
                            {"list", record.chain.list},
                            {"runtime", record.chain.runtime},
                            {"begun", std::uint64_t{record.chain.begun}},
                            {"result", record.chain.result}};
    if (record.finished) value.emplace_back("finished", true);
    if (record.is_adopted) value.emplace_back("adopted", true);
    const std::string folder = folder_of(allocation);
    if (auto made = drivers::make_directories(folder); !made) return made;
    // The first version of the record is synced to disk, because the state that plugins write
    // survives a power loss and must be cleaned up.
    const auto durability = record.chain.begun == 0 ? drivers::Durability::power_loss
                                                    : drivers::Durability::process_crash;
    return drivers::replace_file(folder, record_name, schema::print_json(std::move(value)),
                                 durability);
}

Result<JsonValue> Networks::list_of(const std::string& mode) const {
    if (mode == "none") return JsonValue::Object{{"plugins", JsonValue::Array{}}};
    if (mode == "bridge") return bridge_list(options_.bridge);
    const std::string name = mode.substr(std::min(mode.find('/') + 1, mode.size()));
    auto lists = read_lists(options_.list_folder);
    const auto found = lists.sound.find(name);
    if (found != lists.sound.end()) return found->second;
    std::string reason = "no network \"" + name + "\" in " + options_.list_folder;
    for (const auto& problem : lists.problems) reason += "; " + problem;
    return fail(Errc::not_found, reason);
}

Call Networks::call_of(const std::string& allocation, const Record& record) const {
    const std::string space = netns_path_of(allocation);
    return {allocation, netns_exists(space) ? space : "", Call{}.interface, record.arguments};
}

// Creates the namespace if it is missing, and calls the plugins.
Result<void> Networks::begin(const NetworkSpec& spec, Record& record) const {
    if (auto noted = write(spec.allocation, record); !noted) return noted;
    if (!netns_exists(netns_path_of(spec.allocation))) {
        if (auto made = create_netns(spaces_, spec.allocation); !made) return made;
    }
    if (spec.mode == "bridge") {
        if (auto accepted = accept_traffic_to(options_.bridge); !accepted) return accepted;
    }
    share_leases_with_nomad(options_.bridge.name);
    auto added = add(record.chain, plugins_, call_of(spec.allocation, record),
                     [&] { return write(spec.allocation, record); });
    share_leases_with_nomad(options_.bridge.name);
    if (!added) return added;
    if (auto named = write_names(spec, status_from_result(record.chain.result)); !named)
        return named;
    record.finished = true;
    return write(spec.allocation, record);
}

Result<void> Networks::write_names(const NetworkSpec& spec, const NetworkStatus& made) const {
    const std::string folder = folder_of(spec.allocation);
    if (auto there = drivers::make_directories(folder); !there) return there;
    const auto put = [&](const char* name, const std::string& text) {
        return drivers::replace_file(folder, name, text, drivers::Durability::process_crash,
                                     drivers::readable_file);
    };
    const Dns& dns = spec.dns.empty() ? made.dns : spec.dns;
    auto written = put("resolv.conf", resolv_conf(dns, resolv_conf_of_host()));
    if (!written || !needs_netns(spec.mode)) return written;
    std::vector<std::string> addresses;
    for (const auto& address : {made.address, made.address_v6}) {
        if (!address.empty()) addresses.push_back(address);
    }
    return put("hosts", hosts_file(addresses, hostname_of(spec)));
}

Result<void> Networks::tear_down(const std::string& allocation, Record& record) const {
    record.finished = false;
    const Call call = call_of(allocation, record);
    if (remove(record.chain, plugins_, call)) return {};
    // DEL is tried twice. The bridge plugin fails if a firewall reload has removed its iptables
    // chain, but it has deleted the interface by then and skips the chain on the second call.
    return remove(record.chain, plugins_, call);
}

Result<NetworkStatus> Networks::make(const NetworkSpec& spec) const {
    if (!needs_netns(spec.mode)) {
        if (spec.dns.empty()) return NetworkStatus{};
        if (auto named = write_names(spec, {}); !named) return tl::unexpected{named.error()};
        return NetworkStatus{};
    }
    if (::geteuid() != 0) {
        return fail(Errc::unsupported, "network mode \"" + spec.mode +
                                           "\" needs an agent that runs as root; with mode "
                                           "\"host\" the tasks use the host's network");
    }
    auto list = list_of(spec.mode);
    if (!list) return tl::unexpected{list.error()};
    if (spec.is_redirected && spec.mode == "bridge")
        list->find("plugins")->array()->emplace_back(JsonValue::Object{{"type", "consul-cni"}});
    const Lock lock;
    auto known = read(spec.allocation);
    if (!known) return tl::unexpected{known.error()};
    std::string damage;
    if (*known) {
        Record& record = **known;
        const Call call = call_of(spec.allocation, record);
        if (record.finished && !call.namespace_path.empty()) {
            // The result of an adopted network may name another path of its namespace, and
            // consul-cni may not implement CHECK.
            const auto stands = record.is_adopted || spec.is_redirected
                                    ? Result<void>{}
                                    : check(record.chain, plugins_, call);
            // An error here must not stop running tasks. restore_firewall() retries and reports it.
            if (stands && spec.mode == "bridge") (void)accept_traffic_to(options_.bridge);
            if (stands) return status_from_result(record.chain.result);
            damage = stands.error().message;
        }
        // The namespace is kept, because tasks may be running in it. Only the plugins' work is
        // redone.
        if (auto removed = tear_down(spec.allocation, record); !removed)
            return tl::unexpected{removed.error()};
    }
    const bool everywhere = options_.binds_wildcard && options_.host_networks.empty();
    Record record{hostname_of(spec), arguments_of(spec), {}, false};
    record.chain.list = std::move(*list);
    record.chain.runtime = port_mappings(spec, everywhere);
    if (auto begun = begin(spec, record); !begun) {
        if (tear_down(spec.allocation, record) && remove_netns(netns_path_of(spec.allocation)))
            (void)drivers::remove_tree(folder_of(spec.allocation));
        return tl::unexpected{begun.error()};
    }
    NetworkStatus made = status_from_result(record.chain.result);
    made.mended = std::move(damage);
    return made;
}

Result<void> Networks::adopt(const NetworkSpec& spec, const std::string& namespace_path) const {
    if (!netns_exists(namespace_path)) return {};  // make() creates a new one
    Record record{hostname_of(spec), arguments_of(spec), {}, true, true};
    record.chain.list = *list_of("none");
    if (spec.mode != "none") {
        const std::string name =
            spec.mode == "bridge" ? "nomad" : spec.mode.substr(spec.mode.find('/') + 1);
        const std::string file =
            "/var/lib/cni/results/" + name + "-" + spec.allocation + "-" + Call{}.interface;
        const auto cache =
            drivers::read_file(file, record_max).and_then([](const std::string& text) {
                return schema::parse_json(text);
            });
        auto list = cache.and_then([](const JsonValue& json) {
            return read_plugin_list(base64_decoded(text_in(json, "config")).value_or(""));
        });
        if (!list)
            return fail(Errc::corrupt,
                        "its network's record " + file + " is not usable: " + list.error().message);
        JsonValue::Array& plugins = *list->find("plugins")->array();
        std::erase_if(plugins,
                      [](const JsonValue& one) { return text_in(one, "type") == "loopback"; });
        record.chain = {*list, member(*cache, "capabilityArgs"), plugins.size(),
                        member(*cache, "result")};
    }
    return write(spec.allocation, record)
        .and_then([&] { return write_names(spec, status_from_result(record.chain.result)); })
        .and_then([&] { return bind_netns(namespace_path, spaces_, spec.allocation); });
}

Result<void> Networks::end(const std::string& allocation) const {
    const std::string folder = folder_of(allocation);
    std::error_code error;
    if (!std::filesystem::exists(folder, error)) return {};
    const Lock lock;
    auto record = read(allocation);
    if (!record) return tl::unexpected{record.error()};
    Result<void> removed;
    if (*record) removed = tear_down(allocation, **record);
    share_leases_with_nomad(options_.bridge.name);
    // Removing the namespace removes its interfaces, even if a plugin failed. In that case the
    // record is kept, and the cleanup on the host is retried when the agent next starts.
    if (auto ended = remove_netns(netns_path_of(allocation)); !ended) return ended;
    return removed ? drivers::remove_tree(folder) : removed;
}

// Returns the records of the allocations that are currently connected to the bridge.
std::map<std::string, Networks::Record> Networks::bridge_records() const {
    std::map<std::string, Record> records;
    for (const std::string& allocation : left_behind({})) {
        auto record = read(allocation).value_or(std::nullopt);
        if (record && record->finished && is_of_bridge(record->chain, options_.bridge) &&
            netns_exists(netns_path_of(allocation))) {
            records.emplace(allocation, std::move(*record));
        }
    }
    return records;
}

Result<std::size_t> Networks::restore_firewall() const {
    if (left_behind({}).empty()) return 0U;
    const Lock lock{LOCK_NB};
    if (!lock.is_held()) return 0U;
    const auto records = bridge_records();
    if (records.empty()) return 0U;
    std::set<std::string> damaged;
    bool masqueraded = true;
    for (const bool ipv6 : {false, true}) {
        if ((ipv6 ? options_.bridge.subnet_ipv6 : options_.bridge.subnet).empty()) continue;
        const auto rules = FirewallRules::read(ipv6);
        if (!rules) return tl::unexpected{rules.error()};
        for (const auto& [allocation, record] : records) {
            const NetworkStatus made = status_from_result(record.chain.result);
            const std::string& address = ipv6 ? made.address_v6 : made.address;
            if (address.empty()) continue;
            masqueraded = masqueraded && rules->masquerades(allocation);
            const bool mapped = !has_ports(record.chain) || rules->maps_ports_of(allocation);
            if (!rules->forwards(address) || !mapped) damaged.insert(allocation);
        }
    }
    auto restored = accept_traffic_to(options_.bridge);
    if (restored && !masqueraded) restored = masquerade_traffic_from(options_.bridge);
    for (const std::string& allocation : damaged) {
        const Record& record = records.at(allocation);
        auto added = add_rules_again(record.chain, plugins_, call_of(allocation, record));
        if (restored) restored = std::move(added);
    }
    return restored.map([&] { return damaged.size(); });
}

std::vector<std::string> Networks::left_behind(const std::set<std::string>& known) const {
    std::vector<std::string> left;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{folder_, error}) {
        std::string name = entry.path().filename().string();
        if (!known.contains(name)) left.push_back(std::move(name));
    }
    return left;
}

TaskContext Networks::task_context(const std::string& allocation, const std::string& mode) const {
    TaskContext made;
    const std::string folder = folder_of(allocation);
    std::error_code error;
    const auto file = [&](const char* name) {
        const std::string path = folder + "/" + name;
        return std::filesystem::exists(path, error) ? path : std::string{};
    };
    made.resolv_conf = file("resolv.conf");
    if (!needs_netns(mode)) return made;
    made.namespace_path = netns_path_of(allocation);
    made.hosts_file = file("hosts");
    if (const auto record = read(allocation); record && *record)
        made.hostname = (*record)->hostname;
    return made;
}

}  // namespace drover::network
