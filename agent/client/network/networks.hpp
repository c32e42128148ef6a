// The networks of this node's allocations: each has a namespace of its own, into which plugins put
// what its group asks for. What is begun is on disk before it is done, so that nothing is left of
// an allocation that nobody knows any more, whenever the agent died.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "agent/client/network/cni_plugin.hpp"
#include "agent/client/network/name_files.hpp"
#include "agent/config/networks.hpp"
#include "engine/base/result.hpp"

namespace drover::network {

struct Port {
    std::string host_ip;
    int host_port = 0;
    int inner_port = 0;
};

// What a group asks for.
struct Wish {
    std::string allocation;  // its id
    std::string mode;        // host, none, bridge, cni/NAME
    std::string hostname;
    Dns dns;
    std::vector<Port> ports;
    std::vector<std::pair<std::string, std::string>> arguments;  // for the plugins
};

struct Made {
    std::string interface, address, address_v6;  // empty where there is none
    Dns dns;                                     // as the plugins say
    std::string mended;                          // why it had to be made anew; empty: it had not
};

// What a task needs to know to run in it.
struct Surroundings {
    std::string namespace_path;  // empty: the host's
    std::string hostname;
    std::string hosts_file, resolv_conf;  // empty: the host's
};

class Networks {
public:
    // `folder` is where it keeps what it knows; it makes the folder when it needs one.
    Networks(NetworkOptions options, std::string folder, std::string spaces = "/run/netns");

    // Idempotent: what stands is kept, what has been damaged is mended, and after a restart of the
    // machine all is made anew. A failure leaves nothing behind.
    [[nodiscard]] Result<Made> make(const Wish& wish) const;
    // One that was never made, or has ended, is a success.
    [[nodiscard]] Result<void> end(const std::string& allocation) const;
    // Restores what a reload of the firewall has removed of the bridge's rules, and returns the
    // number of allocations that lacked their own. Interfaces and addresses stay. It does nothing
    // while plugins are running.
    [[nodiscard]] Result<std::size_t> restore_firewall() const;
    // Those of which something may be left, other than these.
    [[nodiscard]] std::vector<std::string> left_behind(const std::set<std::string>& known) const;

    // Whether or not its network stands: a task that cannot enter it must not start.
    [[nodiscard]] Surroundings surroundings(const std::string& allocation,
                                            const std::string& mode) const;

private:
    struct Record;

    [[nodiscard]] std::string folder_of(const std::string& allocation) const;
    [[nodiscard]] std::string space_of(const std::string& allocation) const;
    [[nodiscard]] Result<std::optional<Record>> read(const std::string& allocation) const;
    [[nodiscard]] Result<void> write(const std::string& allocation, const Record& record) const;
    [[nodiscard]] Result<schema::JsonValue> list_of(const std::string& mode) const;
    [[nodiscard]] std::map<std::string, Record> bridge_records() const;
    [[nodiscard]] Call call_of(const std::string& allocation, const Record& record) const;
    [[nodiscard]] Result<void> begin(const Wish& wish, Record& record) const;
    [[nodiscard]] Result<void> take_back(const std::string& allocation, Record& record) const;
    [[nodiscard]] Result<void> write_names(const Wish& wish, const Made& made) const;

    NetworkOptions options_;
    Folders plugins_;
    std::string folder_;
    std::string spaces_;
};

// "a:b" as folders.
[[nodiscard]] Folders folders_in(const std::string& path);

}  // namespace drover::network
