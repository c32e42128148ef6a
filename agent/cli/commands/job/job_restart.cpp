// `job restart`: restarts or replaces the allocations of a job in batches.

#include <algorithm>
#include <atomic>
#include <iostream>
#include <map>
#include <set>
#include <thread>

#include "agent/cli/colours.hpp"
#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/cli/jobs/monitor.hpp"
#include "agent/cli/rows.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/text/text.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/numbers.hpp"
#include "io/os/terminal.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

struct RestartOptions {
    std::size_t batch_size = 1;
    bool is_percentage = false;
    Duration wait{};
    bool asks_between = false, fails_on_error = false;
};

RestartOptions read_restart_options(const Flags& flags) {
    RestartOptions options;
    const std::string size = flags.value_or("batch-size", "1");
    options.is_percentage = size.ends_with('%');
    const std::string digits = size.substr(0, size.size() - (options.is_percentage ? 1 : 0));
    options.batch_size = parse_number<std::size_t>(digits).value_or(0);
    if (options.batch_size == 0) {
        throw CommandError{"Invalid -batch-size value \"" + size +
                           "\": write a number above 0, or a share such as 25%"};
    }
    options.asks_between = flags.value_or("batch-wait", "") == "ask";
    if (!options.asks_between) {
        const auto wait = flags.duration("batch-wait", {});
        if (!wait) throw CommandError{wait.error().message + ", or ask"};
        options.wait = *wait;
    }
    const std::string on_error = flags.value_or("on-error", "ask");
    if (on_error != "ask" && on_error != "fail")
        throw CommandError{"Invalid -on-error value \"" + on_error + "\": write ask or fail"};
    options.fails_on_error = on_error == "fail";
    for (const char* const other : {"all-tasks", "reschedule"}) {
        if (flags.on(other) && flags.value("task") != nullptr)
            throw CommandError{"-" + std::string{other} + " and -task exclude each other"};
    }
    if (flags.on("yes") || os::is_terminal(STDIN_FILENO)) return options;
    if (options.asks_between)
        throw CommandError{
            "Invalid -batch-wait value \"ask\": there is no terminal; write a duration"};
    if (!options.fails_on_error)
        throw CommandError{
            "Invalid -on-error value \"ask\": there is no terminal; give -on-error=fail or -yes"};
    return options;
}

// Maps each group to restart to its tasks that -task selects. The lists are empty without -task.
using TasksByGroup = std::map<std::string, std::vector<std::string>>;

TasksByGroup chosen_groups(const Flags& flags, const JsonValue& job) {
    const std::vector<std::string> groups = flags.values("group"), tasks = flags.values("task");
    std::set<std::string> unknown_groups{groups.begin(), groups.end()};
    std::set<std::string> unknown_tasks{tasks.begin(), tasks.end()};
    TasksByGroup chosen;
    for (const JsonValue& group : list(job, "TaskGroups")) {
        const std::string name = text(group, "Name");
        if (!groups.empty() && unknown_groups.erase(name) == 0) continue;
        if (tasks.empty()) chosen.try_emplace(name);
        for (const JsonValue& task : list(group, "Tasks")) {
            if (std::ranges::find(tasks, text(task, "Name")) == tasks.end()) continue;
            chosen[name].push_back(text(task, "Name"));
            unknown_tasks.erase(text(task, "Name"));
        }
    }
    const std::string in_job = "job \"" + text(job, "ID") + "\"";
    if (!unknown_groups.empty())
        throw CommandError{"Group \"" + *unknown_groups.begin() + "\" not found in " + in_job};
    if (unknown_tasks.empty()) return chosen;
    throw CommandError{"Task \"" + *unknown_tasks.begin() + "\" not found in " +
                       (groups.empty() ? "" : "these groups of ") + in_job};
}

// Pending counts as alive, because an allocation is pending while its tasks restart.
bool is_alive(const JsonValue& allocation) {
    const std::string status = text(allocation, "ClientStatus");
    return (status == "running" || status == "pending") &&
           text(allocation, "DesiredStatus") == "run";
}

std::string ordinal(std::size_t count) {
    const std::size_t last = count % 100 / 10 == 1 ? 0 : count % 10;
    return std::to_string(count) + (last == 1 ? "st" : last == 2 ? "nd" : last == 3 ? "rd" : "th");
}

const JsonValue* stub_with_id(const JsonValue::Array& stubs, const std::string& id) {
    const auto found =
        std::ranges::find(stubs, id, [](const JsonValue& one) { return text(one, "ID"); });
    return found == stubs.end() ? nullptr : &*found;
}

// Returns the newest replacement of the allocation `old`, or null if it has no replacement yet.
const JsonValue* successor_of(const JsonValue& old, const JsonValue::Array& stubs, bool by_node) {
    const JsonValue* newest = nullptr;
    if (by_node) {
        for (const JsonValue& one : stubs) {
            if (text(one, "NodeID") == text(old, "NodeID") &&
                text(one, "TaskGroup") == text(old, "TaskGroup") &&
                integer(one, "CreateIndex") > integer(newest ? *newest : old, "CreateIndex"))
                newest = &one;
        }
        return newest;
    }
    const JsonValue* one = stub_with_id(stubs, text(old, "ID"));
    for (std::size_t steps = 0; one != nullptr && steps < stubs.size(); ++steps) {
        one = stub_with_id(stubs, text(*one, "NextAllocation"));
        if (one != nullptr) newest = one;
    }
    return newest;
}

class JobRestart {
public:
    JobRestart(const Invocation& invocation, const JsonValue& job, RestartOptions options,
               TasksByGroup groups)
        : flags_{invocation.flags},
          api_{*invocation.api},
          path_{job_path(text(job, "ID"))},
          in_namespace_{{"namespace", text(job, "Namespace")}},
          is_system_{text(job, "Type") == "system"},
          is_batch_{text(job, "Type") == "batch"},
          options_{options},
          groups_{std::move(groups)} {}

    int run() {
        const Reply listed = or_fail(api_.get(path_ + "/allocations", in_namespace_),
                                     "Error retrieving allocations");
        JsonValue::Array all = elements(listed.json);
        std::erase_if(all, [&](const JsonValue& one) {
            return !is_alive(one) || !groups_.contains(text(one, "TaskGroup"));
        });
        if (all.empty()) {
            std::cout << "No allocations to restart\n";
            return 0;
        }
        total_ = all.size();
        const std::size_t size =
            options_.is_percentage
                ? (total_ * std::min<std::size_t>(options_.batch_size, 100) + 99) / 100
                : std::min(options_.batch_size, total_);
        title("Restarting " + std::to_string(total_) +
              (total_ == 1 ? " allocation" : " allocations"));
        while (done_ < total_) {
            const std::size_t count = std::min(size, total_ - done_), errors = errors_.size();
            if (size > 1) {
                title("Restarting " + ordinal(done_ / size + 1) + " batch of " +
                      std::to_string(count) + " allocations");
            }
            const auto first = all.begin() + static_cast<std::ptrdiff_t>(done_);
            restart({first, first + static_cast<std::ptrdiff_t>(count)});
            done_ += count;
            if (done_ < total_ && !goes_on(errors_.size() > errors)) break;
        }
        return conclude();
    }

private:
    // Prints a line. On a terminal, a progress counter stays on the last line, below the output.
    void say(const std::string& words) const {
        raw_output() << (is_on_terminal_ ? "\r\033[K" : "") << words << "\n";
        if (is_on_terminal_) std::cout << "    " << done_ << " of " << total_ << " done";
        std::cout << std::flush;
    }
    void clear_count() const { raw_output() << (is_on_terminal_ ? "\r\033[K" : "") << std::flush; }
    void title(const std::string& words) const {
        say(painted(flags_, Colour::bold, "==> " + clock_text() + ": " + words));
    }
    void line(const std::string& words) const { painted_line(on_one_line(words)); }
    void painted_line(const std::string& words) const { say("    " + clock_text() + ": " + words); }
    [[nodiscard]] std::string name_of(const JsonValue& allocation) const {
        return "\"" + short_id(text(allocation, "ID"), flags_.on("verbose")) + "\"";
    }
    [[nodiscard]] std::string with_group(const JsonValue& allocation) const {
        return "allocation " + name_of(allocation) + " for group \"" +
               text(allocation, "TaskGroup") + "\"";
    }
    void note_error(const JsonValue& allocation, const std::string& reason) {
        errors_.push_back("Error restarting allocation " + name_of(allocation) + ": " + reason);
        painted_line(painted(flags_, Colour::red, errors_.back()));
    }

    void restart(JsonValue::Array batch) {
        // Read each allocation again, because it may have ended while earlier batches ran.
        std::erase_if(batch, [&](const JsonValue& one) {
            const auto now = api_.get("/v1/allocation/" + text(one, "ID"), in_namespace_);
            // the restart will report the error
            if (!now && now.error().code != Errc::not_found) return false;
            const bool has_ended = !now || !is_alive(now->json);
            if (!has_ended &&
                (flags_.on("reschedule") || text(now->json, "ClientStatus") == "running"))
                return false;
            line("Skipping allocation " + name_of(one) +
                 (has_ended ? " because it no longer runs" : " because it is starting"));
            return true;
        });
        if (flags_.on("reschedule")) return replace(std::move(batch));
        restart_in_place(batch);
    }

    Result<void> restart_tasks(ApiClient& api, const JsonValue& allocation) const {
        std::vector<std::string> tasks = groups_.at(text(allocation, "TaskGroup"));
        if (tasks.empty()) tasks.emplace_back();
        for (const std::string& task : tasks) {
            const auto reply =
                api.put("/v1/client/allocation/" + text(allocation, "ID") + "/restart",
                        JsonValue::Object{{"TaskName", task}, {"AllTasks", flags_.on("all-tasks")}},
                        in_namespace_);
            if (!reply) return tl::unexpected{reply.error()};
        }
        return {};
    }

    // Sends the restart requests in parallel, because each one blocks until its tasks have stopped.
    void restart_in_place(const JsonValue::Array& batch) {
        constexpr std::size_t connections_max = 32;
        for (const JsonValue& one : batch) {
            const auto& tasks = groups_.at(text(one, "TaskGroup"));
            const std::string which = flags_.on("all-tasks") ? "all" : "running";
            if (tasks.empty()) line("Restarting " + which + " tasks in " + with_group(one));
            for (const std::string& task : tasks)
                line("Restarting task \"" + task + "\" in " + with_group(one));
        }
        std::vector<Result<void>> results(batch.size());
        std::atomic<std::size_t> next{0};
        const auto work = [&] {
            auto api = ApiClient::create(flags_);
            for (std::size_t i = next++; i < batch.size(); i = next++)
                results[i] = api ? restart_tasks(*api, batch[i]) : tl::unexpected{api.error()};
        };
        std::vector<std::thread> workers;
        while (workers.size() < std::min(batch.size(), connections_max)) workers.emplace_back(work);
        for (std::thread& worker : workers) worker.join();
        for (std::size_t i = 0; i < batch.size(); ++i) {
            if (!results[i]) note_error(batch[i], results[i].error().message);
        }
    }

    void replace(JsonValue::Array batch) {
        Parameters parameters = in_namespace_;
        if (flags_.on("no-shutdown-delay")) parameters.emplace_back("no_shutdown_delay", "true");
        if (is_batch_) parameters.emplace_back("reschedule", "true");
        std::int64_t since = INT64_MAX;
        std::erase_if(batch, [&](const JsonValue& one) {
            line("Rescheduling " + with_group(one));
            const auto reply = api_.put("/v1/allocation/" + text(one, "ID") + "/stop",
                                        JsonValue::Object{}, parameters);
            if (reply) since = std::min(since, integer(reply->json, "Index"));
            if (!reply) note_error(one, reply.error().message);
            return !reply;
        });
        for (std::uint64_t index = 0; !batch.empty();) {
            const auto looked = look_for_successors(batch, since, index);
            if (looked) continue;
            for (const JsonValue& one : batch) note_error(one, looked.error().message);
            return;
        }
    }

    // Waits for a change with a blocking query. Then removes from `batch` the allocations whose
    // replacement has started or failed.
    Result<void> look_for_successors(JsonValue::Array& batch, std::int64_t since,
                                     std::uint64_t& index) {
        // Read the evaluations first, so that the allocation list includes all that they have
        // placed.
        const auto evaluations = api_.get(path_ + "/evaluations", in_namespace_);
        if (!evaluations) return tl::unexpected{evaluations.error()};
        Parameters waiting = in_namespace_;
        waiting.insert(waiting.end(), {{"index", std::to_string(index)}, {"wait", "1s"}});
        const auto stubs = api_.get(path_ + "/allocations", waiting);
        if (!stubs) return tl::unexpected{stubs.error()};
        index = stubs->index;
        bool is_scheduled = true;
        for (const JsonValue& one : elements(evaluations->json)) {
            if (integer(one, "CreateIndex") >= since && text(one, "Status") == "pending" &&
                text(one, "TriggeredBy") != "alloc-failure")
                is_scheduled = false;
        }
        std::erase_if(batch, [&](const JsonValue& old) {
            const JsonValue* const next = successor_of(old, elements(stubs->json), is_system_);
            if (next != nullptr) return has_settled(old, *next);
            if (!is_scheduled) return false;
            if (is_system_ && asks_again(old, elements(stubs->json))) return false;
            note_error(old, why_unplaced(old, evaluations->json, since));
            return true;
        });
        return {};
    }

    // A system job may need a new evaluation after the old allocation has ended. Requests that
    // evaluation once, and returns true if the caller should keep waiting for the replacement.
    bool asks_again(const JsonValue& old, const JsonValue::Array& stubs) {
        const JsonValue* const now = stub_with_id(stubs, text(old, "ID"));
        if (now != nullptr && text(*now, "ClientStatus") == "running") return true;
        if (!evaluated_.insert(text(old, "ID")).second) return false;
        return api_
            .put(path_ + "/evaluate", JsonValue::Object{{"JobID", text(old, "JobID")}},
                 in_namespace_)
            .has_value();
    }

    static std::string why_unplaced(const JsonValue& old, const JsonValue& evaluations,
                                    std::int64_t since) {
        for (const JsonValue& one : elements(evaluations)) {
            const JsonValue& metrics = at(at(one, "FailedTGAllocs"), text(old, "TaskGroup"));
            if (integer(one, "CreateIndex") < since || metrics.is_null()) continue;
            std::string why =
                "its replacement cannot be placed:\n" + placement_metrics(metrics, "        * ");
            why.pop_back();
            return why;
        }
        return "the scheduler has not replaced it; the job may have changed";
    }

    bool has_settled(const JsonValue& old, const JsonValue& next) {
        if (announced_.insert(text(next, "ID")).second) {
            line("Allocation " + name_of(old) + " replaced by " + name_of(next) + ", waiting for " +
                 name_of(next) + " to start running");
        }
        const std::string status = text(next, "ClientStatus");
        if (status == "pending") return false;
        if (status == "running" || status == "complete") {
            line("Allocation " + name_of(next) + " is \"" + status + "\"");
        } else {
            note_error(old, "its replacement " + name_of(next) + " is \"" + status + "\"");
        }
        return true;
    }

    bool goes_on(bool has_failed) {
        if (has_failed && options_.fails_on_error) return false;
        if (!flags_.on("yes") && (has_failed || options_.asks_between) && !asks(has_failed))
            return false;
        if (options_.wait == Duration{}) return true;
        title("Waiting " + drover::duration_text(options_.wait) +
              " before restarting the next batch");
        std::this_thread::sleep_for(options_.wait);
        return true;
    }

    bool asks(bool has_failed) {
        while (true) {
            clear_count();
            std::cout << (has_failed ? "This batch had errors. Proceed with the next? [y/N"
                                     : "Proceed with the next batch? [Y/n")
                      << "/<wait duration>] " << std::flush;
            std::string answer;
            if (!std::getline(std::cin, answer)) return false;
            if (answer.empty()) return !has_failed;
            if (answer == "y" || answer == "Y" || answer == "yes") return true;
            if (answer == "n" || answer == "N" || answer == "no") return false;
            const auto wait = parse_duration(answer);
            if (!wait || *wait < Duration{}) continue;
            options_.wait = *wait;
            options_.asks_between = false;
            return true;
        }
    }

    [[nodiscard]] int conclude() const {
        title(done_ < total_    ? "Job restart canceled"
              : errors_.empty() ? "Job restart finished"
                                : "Job restart finished with errors");
        clear_count();
        if (errors_.empty() && done_ == total_)
            raw_output() << "\n"
                         << painted(flags_, Colour::green, "Job restarted successfully!") << "\n";
        for (const std::string& error : errors_) report_error(error);
        return errors_.empty() ? 0 : 1;
    }

    const Flags& flags_;
    ApiClient& api_;
    const std::string path_;
    const Parameters in_namespace_;
    const bool is_system_, is_batch_;
    const bool is_on_terminal_ = os::is_terminal(STDOUT_FILENO);
    RestartOptions options_;
    const TasksByGroup groups_;
    std::size_t done_ = 0, total_ = 0;
    std::vector<std::string> errors_;
    std::set<std::string> announced_, evaluated_;
};

int job_restart(const Invocation& invocation) {
    const Flags& flags = invocation.flags;
    if (flags.on("rolling") || flags.on("cancel")) return job_rolling_restart(invocation);
    if (flags.on("detach"))
        return report_error("-detach needs -rolling, because this command drives the batches");
    const RestartOptions options = read_restart_options(flags);
    const JsonValue job = find_job(invocation, invocation.arguments()[0]);
    TasksByGroup groups = chosen_groups(flags, job);
    if (flags.on("reschedule") && text(job, "Type") == "sysbatch")
        return report_error("Jobs of type \"sysbatch\" are not replaced; leave -reschedule out");
    if (flags.on("no-shutdown-delay") && !flags.on("reschedule"))
        std::cerr << "Warning: -no-shutdown-delay has no effect without -reschedule\n";
    return JobRestart{invocation, job, options, std::move(groups)}.run();
}

}  // namespace

std::vector<Command> job_restart_commands() {
    return {{.names = {"job restart"},
             .usage = "[options] <job>",
             .summary = "Restart or replace the allocations of a job, in batches",
             .topic = "Change",
             .help =
                 "By default, tasks restart in place and keep their files. With -reschedule, each "
                 "allocation is stopped instead, and the next batch starts when the replacements "
                 "are running. The job's update block does not apply. The batches are driven by "
                 "this command, so no further batch starts if you interrupt the command.\n\nIf "
                 "standard input is not a terminal, you must pass -yes or -on-error=fail.\n\nWith "
                 "-rolling, the servers restart update.max_parallel allocations of each group at a "
                 "time, and wait until these are healthy again.",
             .flags = {{"batch-size", true,
                        "allocations per batch, as a number or a percentage (default 1)"},
                       {"batch-wait", true,
                        "time to wait between batches, or \"ask\" to prompt (default 0s)"},
                       {"on-error", true,
                        "what to do after a batch with errors: ask (default) or fail"},
                       {"group", true, "restart only this group; repeatable"},
                       {"task", true, "restart only this task; repeatable"},
                       {"all-tasks", false, "also restart tasks that have already finished"},
                       {"reschedule", false,
                        "replace the allocations instead of restarting them in place"},
                       {"rolling", false,
                        "let the servers carry out the restart, by the job's update block"},
                       {"detach", false, "with -rolling: return without waiting for the end"},
                       {"cancel", false, "end a rolling restart"},
                       no_shutdown_delay_flag,
                       {"yes", false, "answer yes to all prompts"},
                       verbose_flag},
             .run = job_restart}};
}

}  // namespace drover::agent::cli
