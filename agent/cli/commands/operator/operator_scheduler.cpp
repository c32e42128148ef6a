// `operator scheduler`: what operators decide about scheduling.
#include <cstdlib>
#include <iostream>
#include <optional>

#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/numbers.hpp"
#include "engine/state/features.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

constexpr const char* path = "/v1/operator/scheduler/configuration";

// Switches and the names they have in the configuration.
struct Switch {
    std::string_view flag;
    std::string_view name;
};
constexpr Switch switches[]{{"memory-oversubscription", "MemoryOversubscriptionEnabled"},
                            {"reject-job-registration", "RejectJobRegistration"},
                            {"pause-eval-broker", "PauseEvalBroker"}};
constexpr Switch overlap_switch[]{{"allow-overlap", "AllowOverlap"}};
constexpr Switch preemptions[]{{"preempt-batch-scheduler", "BatchSchedulerEnabled"},
                               {"preempt-service-scheduler", "ServiceSchedulerEnabled"},
                               {"preempt-sysbatch-scheduler", "SysBatchSchedulerEnabled"},
                               {"preempt-system-scheduler", "SystemSchedulerEnabled"}};

// What stands, with those switches changed that the command line names.
template <std::size_t count>
JsonValue::Object changed(const JsonValue& standing, const Switch (&list)[count],
                          const Flags& flags) {
    JsonValue::Object members;
    for (const auto& [flag, name] : list) {
        bool value = truth(standing, name);
        if (const std::string* const word = flags.value(flag)) {
            const auto read = parse_truth(*word);
            if (!read)
                throw CommandError{"-" + std::string{flag} + "=\"" + *word +
                                   "\": write true or false"};
            value = *read;
        }
        members.emplace_back(std::string{name}, value);
    }
    return members;
}

JsonValue wanted(const JsonValue& standing, const Flags& flags) {
    JsonValue::Object members = changed(standing, switches, flags);
    JsonValue::Object preemption = changed(at(standing, "PreemptionConfig"), preemptions, flags);
    // The field needs feature level 6, and the servers keep its value if it is left out.
    if (flags.value("allow-overlap") != nullptr)
        members.push_back(changed(standing, overlap_switch, flags).front());
    members.emplace_back(
        "SchedulerAlgorithm",
        flags.value_or("scheduler-algorithm", text(standing, "SchedulerAlgorithm")));
    members.emplace_back("PreemptionConfig", std::move(preemption));
    const std::string* const limit = flags.value("node-limit-for-feasibility-checks");
    if (limit != nullptr && !parse_number<std::uint64_t>(*limit))
        throw CommandError{"-node-limit-for-feasibility-checks=\"" + *limit + "\": write a number"};
    members.emplace_back("NodeLimitForFeasibilityChecks",
                         limit
                             ? static_cast<std::int64_t>(std::strtoull(limit->c_str(), nullptr, 10))
                             : integer(standing, "NodeLimitForFeasibilityChecks"));
    return JsonValue{std::move(members)};
}

int scheduler_get_config(const Invocation& invocation) {
    const Reply reply =
        or_fail(invocation.api->get(path), "Error querying scheduler configuration");
    if (const auto code = print_as_asked(invocation, reply.json)) return *code;
    const JsonValue& config = at(reply.json, "SchedulerConfig");
    const JsonValue& preemption = at(config, "PreemptionConfig");
    std::cout << key_values(
        {{"Scheduler Algorithm", text(config, "SchedulerAlgorithm")},
         {"Memory Oversubscription", truth_text(config, "MemoryOversubscriptionEnabled")},
         {"Reject Job Registration", truth_text(config, "RejectJobRegistration")},
         {"Pause Eval Broker", truth_text(config, "PauseEvalBroker")},
         {"Allow Overlap", truth_text(config, "AllowOverlap")},
         {"Preemption System Scheduler", truth_text(preemption, "SystemSchedulerEnabled")},
         {"Preemption Service Scheduler", truth_text(preemption, "ServiceSchedulerEnabled")},
         {"Preemption Batch Scheduler", truth_text(preemption, "BatchSchedulerEnabled")},
         {"Preemption SysBatch Scheduler", truth_text(preemption, "SysBatchSchedulerEnabled")},
         {"Modify Index", std::to_string(integer(config, "ModifyIndex"))}});
    return 0;
}

// Nomad and earlier releases do not refuse the field: they drop it, or store it without an effect.
void check_overlap_level(ApiClient& api) {
    const auto status = api.get("/v1/operator/upgrade/status");
    if (!status && status.error().code != Errc::not_found)
        throw CommandError{status.error().message};
    if (status && integer(status->json, "Level") >= state::release_0_6_level) return;
    throw CommandError{
        "-allow-overlap needs feature level 6; upgrade the servers to Drover 0.6.0 or "
        "later, and run `drover operator upgrade finalize`"};
}

int scheduler_set_config(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    const Reply standing =
        or_fail(invocation.api->get(path), "Error querying for scheduler configuration");
    if (flags.value("node-limit-for-feasibility-checks") != nullptr) {
        std::cerr << "-node-limit-for-feasibility-checks changes nothing: every node is "
                     "considered for every placement\n";
    }
    const JsonValue told = wanted(at(standing.json, "SchedulerConfig"), flags);
    if (flags.value("allow-overlap") != nullptr) check_overlap_level(*invocation.api);
    // Without an index of the caller's, what was read just now must still stand.
    const std::string* const index = flags.value("check-index");
    if (index != nullptr && !parse_number<std::uint64_t>(*index)) {
        return report_error("-check-index=\"" + *index + "\": write the Modify Index to replace");
    }
    const std::string expected =
        index ? *index
              : std::to_string(integer(at(standing.json, "SchedulerConfig"), "ModifyIndex"));
    const Reply reply = or_fail(invocation.api->put(path, told, Parameters{{"cas", expected}}),
                                "Error setting scheduler configuration");
    if (!truth(reply.json, "Updated")) {
        return report_error(
            "the scheduler's configuration was changed by somebody else in the meantime; "
            "nothing was written: look at it with `operator scheduler get-config` and try again");
    }
    std::cout << "Scheduler configuration updated!\n";
    return 0;
}

}  // namespace

std::vector<Command> operator_scheduler_commands() {
    return {
        {.names = {"operator scheduler get-config"},
         .summary = "Show the configuration of the scheduler",
         .flags = {json_flag, template_flag},
         .run = scheduler_get_config},
        {.names = {"operator scheduler set-config"},
         .summary = "Change the configuration of the scheduler",
         .help = "Only the settings that you pass as options change. While the evaluation broker "
                 "is paused, the scheduler places and stops no allocations, and evaluations stay "
                 "pending until you resume the broker.",
         .flags = {{"check-index", true,
                    "change the configuration only if its modify index equals this value"},
                   {"scheduler-algorithm", true, "placement algorithm: binpack or spread"},
                   {"memory-oversubscription", true,
                    "if true, tasks may use memory up to their memory_max"},
                   {"reject-job-registration", true,
                    "if true, requests to register, dispatch or scale jobs are rejected"},
                   {"pause-eval-broker", true,
                    "if true, the scheduler stops processing evaluations"},
                   {"allow-overlap", true,
                    "the default of allow_overlap, for the groups that do not set it"},
                   {"preempt-batch-scheduler", true,
                    "if true, batch jobs may preempt other allocations"},
                   {"preempt-service-scheduler", true,
                    "if true, service jobs may preempt other allocations"},
                   {"preempt-sysbatch-scheduler", true,
                    "if true, sysbatch jobs may preempt other allocations"},
                   {"preempt-system-scheduler", true,
                    "if true, system jobs may preempt other allocations"},
                   {"node-limit-for-feasibility-checks", true,
                    "has no effect: the scheduler always considers every node"}},
         .run = scheduler_set_config},
    };
}

}  // namespace drover::agent::cli
