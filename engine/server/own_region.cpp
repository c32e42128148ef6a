#include "engine/server/own_region.hpp"

#include <ranges>
#include <string>

#include "engine/base/quoted.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/schema/server.pb.h"
#include "engine/schema/wire/decoding.hpp"

namespace drover::server {
namespace {

// Returns an empty string if the server has never registered.
std::string stored_region(const schema::ServerInfo& self, const state::StateView& view,
                          const raft::DurableState& log) {
    for (const raft::Entry& entry : std::views::reverse(log.entries)) {
        // Decode only entries that contain the server's ID. Decoding all would slow down the start.
        const std::string_view bytes = entry.payload();
        if (entry.kind != raft::EntryKind::normal || bytes.find(self.id()) == bytes.npos) continue;
        schema::Entry command;
        if (!schema::parse_repairing(bytes, command)) continue;
        const schema::ServerInfo& registered = command.register_server().server();
        if (registered.raft_id() == self.raft_id() && !registered.region().empty())
            return registered.region();
    }
    const state::ServerPtr row = view.server(self.raft_id());
    return row ? row->region() : std::string{};
}

}  // namespace

Result<void> check_own_region(const schema::ServerInfo& self, const state::StateView& view,
                              const raft::DurableState& log) {
    const std::string stored = stored_region(self, view, log);
    if (stored.empty() || stored == self.region()) return {};
    return fail(Errc::invalid_argument,
                "region is " + drover::quoted(self.region()) + ", but this server's data belongs " +
                    "to region " + drover::quoted(stored) + "; set region back, or empty the " +
                    "folder server in data_dir to start as a new server");
}

}  // namespace drover::server
