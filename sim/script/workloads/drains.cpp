#include "sim/script/workloads/drains.hpp"

#include <algorithm>
#include <vector>

#include "engine/schema/request.pb.h"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration patience = std::chrono::seconds{10};
constexpr Duration retry = std::chrono::milliseconds{500};
constexpr Duration refusal_time = std::chrono::minutes{5};

// These refusals end only if the node registers or an upgrade is finalized, which may never happen.
bool may_be_permanent(const schema::Response& refusal, bool is_optional) {
    const auto code = static_cast<Errc>(refusal.failure().code());
    return code == Errc::not_found || (code == Errc::unsupported && is_optional);
}

}  // namespace

void Drains::wish(World& world, std::uint32_t node, const DrainWish& wish) {
    asked_[node] = {wish, ++wishes_};
    ask(world, node, wishes_);
}

std::string Drains::unfinished() const {
    if (asked_.empty()) return {};
    const std::string& error = asked_.begin()->second.error;
    return "a drain request is not acknowledged yet" + (error.empty() ? "" : ": " + error);
}

void Drains::ask(World& world, std::uint32_t node, std::uint64_t number) {
    const auto asked = asked_.find(node);
    if (asked == asked_.end() || asked->second.number != number) return;
    std::vector<std::uint32_t> running;
    for (const auto& one : world.servers) {
        if (one.runs()) running.push_back(one.number());
    }
    if (running.empty()) return answered(world, node, number, {nullptr, true});
    const std::uint32_t server = running[prng_.below(running.size())];
    const Uuid id = Uuid::mint(world.wall(), prng_);
    world.requests.ask(world, std::nullopt, server,
                       drain_request(id, world.nodes[node].id(), asked->second.wish), patience,
                       [node, number](World& later, const Answer& answer) {
                           later.part<Drains>().answered(later, node, number, answer);
                       });
}

void Drains::answered(World& world, std::uint32_t node, std::uint64_t number,
                      const Answer& answer) {
    const auto asked = asked_.find(node);
    const bool is_latest = asked != asked_.end() && asked->second.number == number;
    const bool succeeded = answer.response && !answer.response->has_failure();
    if (succeeded) {
        Applied& applied = applied_[node];
        auto& index = is_latest ? applied.latest_index : applied.earlier_index;
        index = std::max(index, answer.response->index());
        if (is_latest) applied.latest = asked->second.wish;
        if (applied.earlier_index > applied.latest_index && (is_latest || asked == asked_.end())) {
            applied.earlier_index = 0;  // new servers may never reach that index
            return wish(world, node, applied.latest);
        }
    }
    if (!is_latest) return;
    if (succeeded) {
        world.marks.add(asked->second.wish.drains ? MarkName{"node.drained"}
                                                  : MarkName{"node.undrained"});
        asked_.erase(asked);
        return;
    }
    if (answer.response) asked->second.error = answer.response->failure().message();
    if (answer.response && may_be_permanent(*answer.response, asked->second.wish.is_optional) &&
        ++asked->second.refusals * retry > refusal_time) {
        asked_.erase(asked);
        return;
    }
    world.after(retry,
                [node, number](World& later) { later.part<Drains>().ask(later, node, number); });
}

}  // namespace drover::sim
