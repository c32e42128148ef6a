#include "sim/run/fact_cache.hpp"

#include <algorithm>

#include "sim/run/probe_counts.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

// Any fact that is not listed here must depend only on the replicated state.
FactCache::Source FactCache::source_of(std::string_view name) {
    for (const std::string_view counted :
         {"servers.up", "servers.of_release", "server.level", "server.raft_protocol", "nodes.up",
          "nodes.of_release", "tasks.running", "time"}) {
        if (name == counted) return Source::counters;
    }
    if (name.starts_with("leader") || name.starts_with("server.")) return Source::servers;
    return name == "service.stale" || name == "alloc.healthy" ? Source::state_and_tasks
                                                              : Source::state;
}

// Reading an engine blocks while another thread computes its step, so the engines are read only
// after a server has changed. Equal applied indexes imply equal states, unless the servers were
// replaced.
FactCache::Version FactCache::version_of(Source source) const {
    const Census& census = world_->census;
    if (source == Source::servers) return {census.server_changes, 0, 0};
    if (applied_read_at_ != census.server_changes) {
        applied_read_at_ = census.server_changes;
        const ServerProcess* const server = world_->most_advanced();
        applied_ = server == nullptr ? 0 : server->view().applied_index() + 1;
    }
    return {census.server_starts, applied_,
            source == Source::state_and_tasks ? census.task_changes : 0};
}

std::int64_t FactCache::fact(std::string_view name, std::string_view argument) const {
    const bool is_of_mark = name == "mark" || name == "count";
    if (const Probe* const probe = is_of_mark ? probe_of_mark(argument) : nullptr) {
        const auto times = static_cast<std::int64_t>(times_reached_on_thread(*probe));
        return name == "mark" ? std::min<std::int64_t>(times, 1) : times;
    }
    if (is_of_mark || name.starts_with("region.")) return world_->fact(name, argument);
    const auto [found, is_new] = entries_.try_emplace({name, argument}, Entry{});
    Entry& entry = found->second;
    if (is_new) entry.source = source_of(name);
    if (entry.source == Source::counters) return world_->fact(name, argument);
    const Version version = version_of(entry.source);
    if (entry.version != version) {
        entry.version = version;
        entry.value = world_->fact(name, argument);
    }
    return entry.value;
}

}  // namespace drover::sim
