// Conditions of a scenario: "leader && alloc.running(api) == 12", "mark(raft.snapshot.sent)",
// "servers.up >= 3 -> leader within 5s". Parsed once when the file is read, so that a misspelt
// name is an error with a position, and evaluated against the facts of the running world.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::sim {

// What a predicate can ask. Numbers only: a truth is 0 or 1.
class Facts {
public:
    virtual ~Facts() = default;
    // `name` as written before the parenthesis, `argument` as written inside it, or empty.
    [[nodiscard]] virtual std::int64_t fact(std::string_view name,
                                            std::string_view argument) const = 0;
};

// What the word in parentheses names.
enum class About : std::uint8_t { nothing, mark, job, server, node, name, release };

struct FactForm {
    std::string_view name;
    About about{};
};

inline constexpr std::array fact_forms{
    FactForm{"leader", About::nothing},
    FactForm{"leader.term", About::nothing},
    FactForm{"leader.applied", About::nothing},
    FactForm{"servers.up", About::nothing},
    FactForm{"nodes.up", About::nothing},
    FactForm{"servers.of_release", About::release},
    FactForm{"nodes.of_release", About::release},
    FactForm{"nodes.ready", About::nothing},
    FactForm{"nodes.draining", About::nothing},
    FactForm{"node.allocs", About::node},
    FactForm{"job.evaluations", About::job},
    FactForm{"state.rows", About::nothing},
    FactForm{"node.drained", About::node},
    FactForm{"server.up", About::server},
    FactForm{"server.applied", About::server},
    FactForm{"server.raft_protocol", About::server},
    FactForm{"server.votes", About::server},
    FactForm{"server.member", About::server},
    FactForm{"server.removed", About::server},
    FactForm{"server.level", About::server},
    FactForm{"cluster.level", About::nothing},
    FactForm{"cluster.rehearsals", About::nothing},
    FactForm{"alloc.running", About::job},
    FactForm{"alloc.pending", About::job},
    FactForm{"alloc.complete", About::job},
    FactForm{"alloc.failed", About::job},
    FactForm{"alloc.lost", About::job},
    FactForm{"alloc.unknown", About::job},
    FactForm{"alloc.returned", About::job},
    FactForm{"alloc.total", About::job},
    FactForm{"deployment.running", About::job},
    FactForm{"deployment.paused", About::job},
    FactForm{"deployment.failed", About::job},
    FactForm{"deployment.successful", About::job},
    FactForm{"deployment.cancelled", About::job},
    FactForm{"deployment.placed", About::job},
    FactForm{"deployment.healthy", About::job},
    FactForm{"deployment.unhealthy", About::job},
    FactForm{"deployment.canaries", About::job},
    FactForm{"deployment.unpromoted", About::job},
    FactForm{"deployment.unsettled", About::job},
    FactForm{"alloc.current", About::job},
    FactForm{"alloc.outdated", About::job},
    FactForm{"job.version", About::job},
    FactForm{"job.revision", About::job},
    FactForm{"job.stable", About::job},
    FactForm{"job.scaling_events", About::job},
    FactForm{"job.exists", About::job},
    FactForm{"job.children", About::job},
    FactForm{"job.children.dead", About::job},
    FactForm{"job.children.running", About::job},
    FactForm{"job.blocked", About::job},
    FactForm{"service.instances", About::job},
    FactForm{"service.passing", About::job},
    FactForm{"service.stale", About::job},
    FactForm{"pool.exists", About::name},
    FactForm{"namespace.exists", About::name},
    FactForm{"mark", About::mark},
    FactForm{"count", About::mark},
    FactForm{"tasks.running", About::job},
};

class Predicate {
public:
    [[nodiscard]] static Result<Predicate> parse(std::string_view text);
    [[nodiscard]] bool holds(const Facts& facts) const;
    // Each thing that it asks for, with what stands in parentheses.
    using Visit = std::function<void(const FactForm& form, std::string_view argument)>;
    void each_fact(const Visit& visit) const;

    struct Expression;  // an immutable tree

private:
    explicit Predicate(std::shared_ptr<const Expression> root) : root_{std::move(root)} {}
    std::shared_ptr<const Expression> root_;
};

}  // namespace drover::sim
