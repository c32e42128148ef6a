// A held cluster places, stops and restarts nothing by itself, and gives up on no node.
#include <algorithm>

#include "sim/checkers/decisions/commit.hpp"

namespace drover::sim {

void check_hold(const Commit& commit) {
    const auto is_held = [](const state::StateView& view) {
        return view.scheduler_configuration() && view.scheduler_configuration()->held();
    };
    if (!is_held(commit.after) || !std::ranges::all_of(commit.bases, is_held)) return;
    const auto require = [&](bool holds, const char* violation) {
        commit.require("held", holds, "the held cluster", violation);
    };
    commit.for_each_change<state::Allocations>([&](const auto& was, const auto& now) {
        require(!commit.is_automatic(), "changes an allocation");
        require(!was || !now || now->body.restart_granted() <= was->body.restart_granted(),
                "grants a restart");
    });
    if (!commit.is_automatic()) return;
    commit.for_each_change<state::Nodes>(
        [&](const auto&, const auto&) { require(false, "changes a node"); });
    commit.for_each_change<state::Jobs>(
        [&](const auto&, const auto&) { require(false, "changes a job"); });
}

}  // namespace drover::sim
