// The client nodes that are connected to this server. A node may use any server, so it is sent the
// servers' addresses as soon as they change. Polling would be too slow when the servers change
// their addresses one after another.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "engine/membership/address_book.hpp"
#include "engine/schema/request.pb.h"
#include "io/transport/transport.hpp"

namespace drover::agent {

// Returns an empty list while there is no leader, because an isolated server's list may be stale.
[[nodiscard]] schema::NodeWritten server_list_for_nodes(const membership::AddressBook& book,
                                                        std::uint64_t leader);

// This class is not thread-safe. `servers` is the current server_list_for_nodes(), and an empty
// list is never sent.
class ConnectedNodes {
public:
    // Nothing is sent before this call.
    void start(io::Transport& transport) { transport_ = &transport; }

    void connected(const std::string& node, const schema::NodeWritten& servers);
    void disconnected(const std::string& node);
    // Sends the list to all nodes if its addresses have changed.
    void publish(const schema::NodeWritten& servers);

private:
    void notify(const std::string& node, const schema::NodeWritten& servers) const;

    io::Transport* transport_{};
    std::map<std::string, int> connections_;  // their number, by node id; never 0
    std::vector<std::string> published_;      // the addresses of the last list
};

}  // namespace drover::agent
