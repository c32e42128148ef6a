// The conditions of a scenario, such as "leader && alloc.running(api) == 12",
// "mark(raft.snapshot.sent)" or "servers.up >= 3 -> leader within 5s". They are parsed when the
// file is read, so a misspelt name is an error with a position, and are evaluated against the facts
// of the running world.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::sim {

// The values that a predicate can query. Every value is an integer; a Boolean is 0 or 1.
class Facts {
public:
    virtual ~Facts() = default;
    // `name` is the text before the parentheses. `argument` is the text inside them, or empty.
    [[nodiscard]] virtual std::int64_t fact(std::string_view name,
                                            std::string_view argument) const = 0;
};

// The kind of argument that a fact takes.
enum class FactArgument : std::uint8_t { nothing, mark, job, server, node, name, release };

struct FactForm {
    std::string_view name;
    FactArgument about{};
};

inline constexpr std::array fact_forms{
    FactForm{"time", FactArgument::nothing},  // in nanoseconds
    FactForm{"leader", FactArgument::nothing},
    FactForm{"leader.term", FactArgument::nothing},
    FactForm{"leader.applied", FactArgument::nothing},
    FactForm{"servers.up", FactArgument::nothing},
    FactForm{"nodes.up", FactArgument::nothing},
    FactForm{"servers.of_release", FactArgument::release},
    FactForm{"nodes.of_release", FactArgument::release},
    FactForm{"nodes.ready", FactArgument::nothing},
    FactForm{"nodes.draining", FactArgument::nothing},
    FactForm{"node.allocs", FactArgument::node},
    FactForm{"job.evaluations", FactArgument::job},
    FactForm{"state.rows", FactArgument::nothing},
    FactForm{"node.drained", FactArgument::node},
    FactForm{"server.up", FactArgument::server},
    FactForm{"server.applied", FactArgument::server},
    FactForm{"server.raft_protocol", FactArgument::server},
    FactForm{"server.votes", FactArgument::server},
    FactForm{"server.member", FactArgument::server},
    FactForm{"server.removed", FactArgument::server},
    FactForm{"server.level", FactArgument::server},
    FactForm{"cluster.level", FactArgument::nothing},
    FactForm{"cluster.rehearsals", FactArgument::nothing},
    FactForm{"alloc.running", FactArgument::job},
    FactForm{"alloc.healthy", FactArgument::job},
    FactForm{"alloc.pending", FactArgument::job},
    FactForm{"alloc.complete", FactArgument::job},
    FactForm{"alloc.failed", FactArgument::job},
    FactForm{"alloc.lost", FactArgument::job},
    FactForm{"alloc.unknown", FactArgument::job},
    FactForm{"alloc.returned", FactArgument::job},
    FactForm{"alloc.total", FactArgument::job},
    FactForm{"deployment.running", FactArgument::job},
    FactForm{"deployment.pending", FactArgument::job},
    FactForm{"deployment.blocked", FactArgument::job},
    FactForm{"deployment.paused", FactArgument::job},
    FactForm{"deployment.failed", FactArgument::job},
    FactForm{"deployment.successful", FactArgument::job},
    FactForm{"deployment.cancelled", FactArgument::job},
    FactForm{"deployment.placed", FactArgument::job},
    FactForm{"deployment.healthy", FactArgument::job},
    FactForm{"deployment.unhealthy", FactArgument::job},
    FactForm{"deployment.canaries", FactArgument::job},
    FactForm{"deployment.unpromoted", FactArgument::job},
    FactForm{"deployment.unsettled", FactArgument::job},
    FactForm{"alloc.current", FactArgument::job},
    FactForm{"alloc.outdated", FactArgument::job},
    FactForm{"job.version", FactArgument::job},
    FactForm{"job.revision", FactArgument::job},
    FactForm{"job.stable", FactArgument::job},
    FactForm{"job.scaling_events", FactArgument::job},
    FactForm{"job.exists", FactArgument::job},
    FactForm{"job.children", FactArgument::job},
    FactForm{"job.children.dead", FactArgument::job},
    FactForm{"job.children.running", FactArgument::job},
    FactForm{"job.blocked", FactArgument::job},
    FactForm{"service.instances", FactArgument::job},
    FactForm{"service.passing", FactArgument::job},
    FactForm{"service.stale", FactArgument::job},
    FactForm{"pool.exists", FactArgument::name},
    FactForm{"namespace.exists", FactArgument::name},
    FactForm{"region.follows", FactArgument::name},
    FactForm{"region.policy", FactArgument::name},
    FactForm{"region.role", FactArgument::name},
    FactForm{"region.token", FactArgument::name},
    FactForm{"region.behind", FactArgument::nothing},
    FactForm{"region.lag", FactArgument::nothing},
    FactForm{"region.members.alive", FactArgument::nothing},
    FactForm{"region.members.failed", FactArgument::nothing},
    FactForm{"region.members.left", FactArgument::nothing},
    FactForm{"region.members.foreign", FactArgument::nothing},
    FactForm{"mark", FactArgument::mark},
    FactForm{"count", FactArgument::mark},
    FactForm{"tasks.running", FactArgument::job},
};

class Predicate {
public:
    [[nodiscard]] static Result<Predicate> parse(std::string_view text);
    [[nodiscard]] bool holds(const Facts& facts) const;
    // Calls `visit` for each fact that the predicate uses, with the fact's argument.
    using Visit = std::function<void(const FactForm& form, std::string_view argument)>;
    void each_fact(const Visit& visit) const;
    // Returns a text such as "alloc.running(web) = 2" for each of these facts.
    [[nodiscard]] std::set<std::string> values_in(const Facts& facts) const;

    struct Expression;  // an immutable syntax tree

private:
    explicit Predicate(std::shared_ptr<const Expression> root) : root_{std::move(root)} {}
    std::shared_ptr<const Expression> root_;
};

}  // namespace drover::sim
