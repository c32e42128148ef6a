// `operator rebalance`.
#include <iostream>
#include <map>
#include <thread>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/strings.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr const char* rebalance_path = "/v1/operator/rebalance";

std::string move_status(const JsonValue& move) {
    return drover::joined({text(move, "Status"), text(move, "StatusDescription")}, ": ",
                          EmptyParts::skip);
}

std::string move_rows(const JsonValue& rebalance, bool verbose) {
    std::vector<Row> rows{{"ID", "Namespace", "Name", "From", "To", "Gain"}};
    for (const JsonValue& move : list(rebalance, "Moves")) {
        rows.push_back({short_id(text(move, "AllocID"), verbose), text(move, "Namespace"),
                        text(move, "Name"), text(move, "FromNode"), text(move, "ToNode"),
                        text(move, "Gain")});
        if (!text(move, "Status").empty()) rows.back().push_back(move_status(move));
    }
    rows.front().resize(rows.back().size(), "Status");
    std::string warnings;
    for (const JsonValue& move : list(rebalance, "Moves")) {
        if (const std::string warning = text(move, "Warning"); !warning.empty())
            warnings +=
                "Warning: the move of " + on_one_line(text(move, "Name")) + " " + warning + ".\n";
    }
    return columns(rows) + warnings;
}

// The servers go on without this command, so it outlasts an election.
Result<Reply> await_moves(ApiClient& api, std::uint64_t index) {
    constexpr int attempts_max = 30;
    for (int attempt = 1;; ++attempt) {
        auto reply = api.get(rebalance_path, {{"index", std::to_string(index)}, {"wait", "20s"}});
        if (reply || attempt == attempts_max) return reply;
        if (attempt == 1) std::cerr << "Retrying: " << reply.error().message << "\n";
        std::this_thread::sleep_for(std::chrono::seconds{1});
    }
}

int follow_rebalance(const Invocation& invocation) {
    std::ostream& progress = invocation.flags.on("json") ? std::cerr : std::cout;
    std::map<std::string, std::string> shown;
    for (std::uint64_t index = 0;;) {
        const auto reply = or_fail(await_moves(*invocation.api, index),
                                   "Error following the rebalance, which goes on");
        index = reply.index;
        std::map<std::string, std::size_t> counts;
        const auto& moves = list(reply.json, "Moves");
        for (const JsonValue& move : moves) {
            ++counts[text(move, "Status")];
            const std::string status = move_status(move);
            if (std::exchange(shown[text(move, "AllocID")], status) == status ||
                status == "pending")
                continue;
            progress << clock_text() << ": "
                     << on_one_line(text(move, "Name") + " to " + text(move, "ToNode") + ": " +
                                    status)
                     << "\n"
                     << std::flush;
        }
        if (counts["pending"] + counts["moving"] > 0) continue;
        progress << counts["complete"] << " of " << moves.size() << " moves are complete\n";
        if (invocation.flags.on("json")) (void)print(reply.json);
        return counts["complete"] == moves.size() ? 0 : 2;
    }
}

int plan_or_apply(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    Parameters parameters{{"goals", drover::joined(split_at_commas(flags.values("goal")), ",")},
                          {"job", flags.value_or("job", "")}};
    if (const std::string* const most = flags.value("max-moves"))
        parameters.emplace_back("max_moves", *most);
    const Reply plan =
        or_fail(invocation.api->get(std::string{rebalance_path} + "/plan", parameters),
                "Error planning the rebalance");
    const bool has_moves = !list(plan.json, "Moves").empty();
    if (!flags.on("json")) {
        std::cout << (has_moves ? move_rows(plan.json, flags.on("verbose"))
                                : "No move would help\n");
        for (const JsonValue& note : list(plan.json, "Notes")) {
            if (note.text() != nullptr) std::cout << *note.text() << ".\n";
        }
        if (has_moves && !flags.on("apply"))
            std::cout << "\nNothing has moved. Add -apply to carry out the plan.\n";
    }
    if (has_moves && flags.on("apply")) {
        or_fail(invocation.api->put(rebalance_path, plan.json), "Error starting the rebalance");
        if (!flags.on("json"))
            std::cout << "\nThe rebalance has started. -status shows it, and -cancel ends it.\n"
                      << std::flush;
        if (!flags.on("detach")) return follow_rebalance(invocation);
    }
    return flags.on("json") ? print(plan.json) : 0;
}

int operator_rebalance(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    const bool plans =
        flags.on("apply") ||
        std::ranges::any_of(std::array{"goal", "job", "max-moves"},
                            [&](const char* name) { return flags.value(name) != nullptr; });
    if (std::ranges::count(std::array{plans, flags.on("status"), flags.on("cancel")}, true) > 1)
        return report_error("-status and -cancel exclude each other and the options of a plan");
    if (flags.on("detach") && !flags.on("apply")) return report_error("-detach needs -apply");
    if (!flags.on("status") && !flags.on("cancel")) return plan_or_apply(invocation);
    if (flags.on("cancel")) {
        or_fail(invocation.api->remove(rebalance_path), "Error cancelling the rebalance");
    }
    const Reply reply =
        or_fail(invocation.api->get(rebalance_path), "Error querying the rebalance");
    if (flags.on("json")) return print(reply.json);
    std::cout << (list(reply.json, "Moves").empty() ? "No rebalance has run\n"
                                                    : move_rows(reply.json, flags.on("verbose")));
    return 0;
}

}  // namespace

std::vector<Command> operator_rebalance_commands() {
    return {{.names = {"operator rebalance"},
             .summary = "Plan or carry out moves that restore spreads, make room or empty nodes",
             .help = "Without -apply, it only shows the moves and the gain of each. The servers "
                     "carry them out within each group's disruption budget. Only services without "
                     "volumes or local data move, in all namespaces unless you name one.",
             .exits = "0 done, 1 error, 2 a move failed, or was skipped or cancelled",
             .flags =
                 {{"goal", true,
                   "`blocked`, `preferences` or `empty`; repeatable, and the first two by default"},
                  {"job", true, "move only the allocations of this job"},
                  {"max-moves", true, "plan at most so many moves, up to 10000"},
                  {"apply", false, "carry out the plan, and follow it"},
                  {"detach", false, "return as soon as the rebalance has started"},
                  {"status", false, "show the moves of the latest rebalance"},
                  {"cancel", false, "start no further move"},
                  json_flag,
                  verbose_flag},
             .run = operator_rebalance}};
}

}  // namespace drover::agent::cli
