// Creates and removes the networks of this node's allocations. Each network is a namespace that CNI
// plugins configure as the group requests. Every step is recorded on disk before it runs, so the
// agent can clean up after a crash at any point.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "agent/client/network/cni_plugin.hpp"
#include "agent/client/network/name_files.hpp"
#include "agent/config/blocks/networks.hpp"
#include "engine/base/result.hpp"

namespace drover::network {

struct Port {
    std::string host_ip;
    int host_port = 0;
    int inner_port = 0;
};

// The network that a task group requests.
struct NetworkSpec {
    std::string allocation;  // the allocation's id
    std::string mode;        // "host", "none", "bridge" or "cni/NAME"
    std::string hostname;
    Dns dns;
    std::vector<Port> ports;
    std::vector<std::pair<std::string, std::string>> arguments;  // passed to plugins as CNI_ARGS
    bool is_redirected = false;  // consul-cni sends its traffic through a transparent proxy
};

struct NetworkStatus {
    std::string interface, address, address_v6;  // each may be empty
    Dns dns;                                     // as reported by the plugins
    std::string mended;                          // why the network was rebuilt; usually empty
};

// The information that a driver needs to start a task in the network.
struct TaskContext {
    std::string namespace_path;  // empty for the host's network
    std::string hostname;
    std::string hosts_file, resolv_conf;  // empty means the host's file
};

class Networks {
public:
    // `folder` holds the records, and is created on demand.
    Networks(NetworkOptions options, std::string folder, std::string spaces = "/run/netns");

    // Creates the network, idempotently: an intact network is kept, a damaged one is repaired, and
    // after a reboot it is created again. A failed setup is rolled back.
    [[nodiscard]] Result<NetworkStatus> make(const NetworkSpec& spec) const;
    // Records a network that Nomad has made, from the cache of the CNI library. Only Linux has
    // this.
    [[nodiscard]] Result<void> adopt(const NetworkSpec& spec,
                                     const std::string& namespace_path) const;
    // Removes the network. The call succeeds if the network does not exist.
    [[nodiscard]] Result<void> end(const std::string& allocation) const;
    // Restores the bridge's iptables rules after a firewall reload, and returns the number of
    // allocations whose rules were missing. Interfaces and addresses are unchanged. The call does
    // nothing while plugins are running.
    [[nodiscard]] Result<std::size_t> restore_firewall() const;
    // Returns the allocations that have a network record and are not in `known`.
    [[nodiscard]] std::vector<std::string> left_behind(const std::set<std::string>& known) const;

    // Returns the namespace path even if the namespace is missing, so that the task fails to start
    // rather than running in the host's network.
    [[nodiscard]] TaskContext task_context(const std::string& allocation,
                                           const std::string& mode) const;

private:
    struct Record;

    [[nodiscard]] std::string folder_of(const std::string& allocation) const;
    [[nodiscard]] std::string netns_path_of(const std::string& allocation) const;
    [[nodiscard]] Result<std::optional<Record>> read(const std::string& allocation) const;
    [[nodiscard]] Result<void> write(const std::string& allocation, const Record& record) const;
    [[nodiscard]] Result<schema::JsonValue> list_of(const std::string& mode) const;
    [[nodiscard]] std::map<std::string, Record> bridge_records() const;
    [[nodiscard]] Call call_of(const std::string& allocation, const Record& record) const;
    [[nodiscard]] Result<void> begin(const NetworkSpec& spec, Record& record) const;
    [[nodiscard]] Result<void> tear_down(const std::string& allocation, Record& record) const;
    [[nodiscard]] Result<void> write_names(const NetworkSpec& spec,
                                           const NetworkStatus& status) const;

    NetworkOptions options_;
    Folders plugins_;
    std::string folder_;
    std::string spaces_;
};

// Splits a colon-separated search path into directories.
[[nodiscard]] Folders folders_in(const std::string& path);

}  // namespace drover::network
