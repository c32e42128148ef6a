#include "sim/tools/what_if/readers.hpp"

#include "engine/schema/catalog.pb.h"
#include "engine/state/rules/catalog.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/templates/wait.hpp"
#include "engine/views/diagnosis.hpp"
#include "sim/scenario/import/dependencies.hpp"

namespace drover::sim {
namespace {

constexpr Duration reaction_time_max = std::chrono::hours{168};

Duration bounded_time(std::int64_t nanoseconds) {
    return std::clamp(Duration{nanoseconds}, Duration{}, reaction_time_max);
}

bool restarts_its_task(const schema::Template& block) {
    return block.change_mode() == "restart" && !block.once();
}

bool restarts_all_at_once(const schema::Template& block, const schema::TaskGroup& group) {
    return restarts_its_task(block) &&
           !(block.rolling() && group.count() > group.update().max_parallel());
}

// An empty namespace stands for an upstream, which may be any service of that name.
bool answers_read(const ServiceRead& read, const auto& tags) {
    const auto has = [&](std::string_view tag) { return std::ranges::count(tags, tag) != 0; };
    return read.namespace_.empty() ||
           (has(consul_tag) == read.is_in_consul && (read.tag.empty() || has(read.tag)));
}

// What has happened to the instances that one read finds.
struct ServiceFate {
    bool had_any{}, has_any{};  // in the catalog
    bool has_changed{};
    bool is_lost{};
    Duration gap{};  // for so long, none has served
    std::set<state::JobKey> providers{};
};

struct ReadingTask {
    state::JobKey job;
    const schema::TaskGroup& group;
    const schema::Task& task;
    const schema::Template* block{};  // null for an upstream
};

class ReaderChecker {
public:
    ReaderChecker(const CaseRecord& record, WhatIfOutcome& outcome, JobAssumptions& assumed)
        : record_{record}, outcome_{outcome}, assumed_{assumed} {
        for (const state::StateView* const view : {&record.before, &record.after}) {
            for (const state::JobPtr& job : view->jobs()) add_providers(*job);
        }
    }

    void run() {
        for (const state::JobPtr& job : record_.after.jobs()) {
            if (views::is_parent(*job) || job->stop() || job->status() == "dead") continue;
            for (const schema::TaskGroup& group : job->task_groups()) {
                if (group.count() == 0) continue;
                for (const schema::Task& task : group.tasks())
                    judge_task({state::key_of(*job), group, task});
            }
        }
    }

private:
    struct Provider {
        state::JobKey job;
        std::string group;
        const schema::Service* service;
    };

    void add_providers(const schema::Job& job) {
        for (const schema::TaskGroup& group : job.task_groups()) {
            const auto add = [&](const auto& owner) {
                for (const schema::Service& one : owner.services())
                    providers_[one.name()].push_back({state::key_of(job), group.name(), &one});
            };
            add(group);
            std::ranges::for_each(group.tasks(), add);
        }
    }

    const ServiceFate& fate_of(const ServiceRead& read) {
        const auto [at, is_new] = fates_.try_emplace(read);
        ServiceFate& fate = at->second;
        if (!is_new) return fate;
        std::set<std::string> namespaces{read.namespace_};
        std::set<std::pair<state::JobKey, std::string>> groups;
        Instances::History history;
        for (const Provider& one : providers_[read.name]) {
            if ((!read.namespace_.empty() && one.job.namespace_ != read.namespace_) ||
                !answers_read(read, one.service->tags()) ||
                !groups.emplace(one.job, one.group).second)
                continue;
            namespaces.insert(one.job.namespace_);
            fate.providers.insert(one.job);
            const auto& serving = record_.instances.of(one.job).serving;
            if (!serving.contains(one.group)) continue;
            for (const auto& [time, change] : serving.at(one.group))
                history.serving[""][time] += change;
        }
        const auto listed = [&](const state::StateView& view) {
            std::set<std::string_view> ids;
            for (const std::string& namespace_ : namespaces) {
                for (const auto& one :
                     state::instances_of(view.tables(), state::JobKey{namespace_, read.name})) {
                    if (answers_read(read, one->tags())) ids.insert(one->id());
                }
            }
            return ids;
        };
        const auto before = listed(record_.before), after = listed(record_.after);
        fate.had_any = !before.empty();
        fate.has_any = !after.empty();
        fate.gap = history.outage_of("", record_.ended);
        fate.has_changed = before != after || fate.gap > Duration{};
        fate.is_lost = history.has_ceased("") || (fate.had_any && !fate.has_any);
        return fate;
    }

    void judge_task(ReadingTask reader) {
        const Instances::History& history = record_.instances.of(reader.job);
        for (const std::string_view key : {upstreams_key, old_dependencies_key}) {
            for (const std::string& name : services_listed_in(reader.task, key.data())) {
                name == "*" ? judge_unknown_reads(reader) : judge_read(reader, {"", name});
                if (key == old_dependencies_key && name != "*" && fate_of({"", name}).has_changed)
                    add_once(outcome_.doubts, "The job " + job_label(reader.job) +
                                                  " reads the service " + name +
                                                  ", and a state file of release 0.5.0 does not "
                                                  "show its templates; import a snapshot again.");
            }
        }
        for (const schema::Template& block : reader.task.templates()) {
            reader.block = &block;
            const TemplateReads reads = reads_of(block, {});
            for (const ServiceRead& one : reads.services) judge_read(reader, one);
            if (reads.has_unknown_services) judge_unknown_reads(reader);
            if (!history.has_new) continue;
            if (reads.has_other_data)
                assumed_
                    ["The templates of these jobs find their data in Vault, Consul, files and "
                     "computed variables"]
                        .insert(reader.job);
            for (const VariableRead& one : reads.variables) {
                if (one.is_missing && one.waits == VariableRead::Waits::maybe)
                    add_once(outcome_.doubts,
                             "A template of " + job_label(reader.job) + " may read the variable " +
                                 one.path + ", which does not exist, so new instances may wait.");
            }
        }
    }

    void judge_read(const ReadingTask& reader, const ServiceRead& read) {
        const ServiceFate& fate = fate_of(read);
        const std::string tag = read.tag.empty()          ? ""
                                : read.tag == unknown_tag ? " with an unknown tag"
                                                          : " with the tag " + read.tag;
        const std::string text = "reads the service " + read.name + tag + ", which ";
        if (!fate.had_any && !fate.has_any) {
            // The name of its instances comes from a value that an import does not have.
            if (record_.what_if.catalog.contains({read.namespace_, read.name}) && read.tag.empty())
                return judge_unknown_reads(reader);
            if (is_new_read(reader, read))
                add_once(outcome_.doubts, "The new version of " + job_label(reader.job) + " " +
                                              text + "has no instance.");
            else if (reader.block != nullptr && !read.is_in_consul &&
                     record_.instances.of(reader.job).has_new)
                assumed_["The service " + read.name + tag +
                         " has no instance, and these jobs start without it"]
                    .insert(reader.job);
        }
        if (fate.has_changed && reader.block != nullptr) note_reaction(reader, read);
        if (fate.providers.contains(reader.job) || (!fate.is_lost && fate.gap == Duration{}))
            return;
        if (!fate.is_lost && rides_out(reader, fate.gap)) {
            assumed_["These jobs read a service that is down briefly, and recover from that"]
                .insert(reader.job);
            return;
        }
        const std::string loss =
            text + (fate.is_lost ? "loses its last instance"
                                 : "has no instance for " + whole_seconds(fate.gap));
        JobOutcome& job = row_of(reader.job);
        if (job.missing == 0) job.reason = (fate.is_lost ? "it " : "may fail: it ") + loss;
        add_once(job.lost_dependencies, read.name);
        job.lowest = 0;
        if (fate.is_lost) job.running = job.running_range.first = 0;
        add_once(fate.is_lost && outcome_.has_settled ? outcome_.failures : outcome_.doubts,
                 "The job " + job_label(reader.job) + " " + loss + ".");
    }

    // Consul may have instances that no job registers.
    [[nodiscard]] bool is_new_read(const ReadingTask& reader, const ServiceRead& read) const {
        if (reader.block == nullptr || read.is_in_consul ||
            !record_.changes.changed_jobs.contains(reader.job))
            return false;
        const schema::TaskGroup* const old =
            state::indexed_group(record_.before.job(reader.job), reader.group.name());
        return old != nullptr && std::ranges::none_of(old->tasks(), [&](const schema::Task& task) {
                   return std::ranges::any_of(task.templates(), [&](const schema::Template& one) {
                       return reads_of(one, {}).services.contains(read);
                   });
               });
    }

    // A template may restart a task with an empty list, and the state does not show whether the
    // task crashes on that. This returns whether the limit holds even then.
    bool rides_out(const ReadingTask& reader, Duration gap) {
        if (reader.block == nullptr || !restarts_all_at_once(*reader.block, reader.group))
            return gap <= record_.what_if.max_outage;
        const schema::RestartPolicy& policy = reader.task.restart_policy();
        const Duration delay = std::max(bounded_time(policy.delay()), Duration{1});
        const auto own = std::ranges::find(outcome_.jobs, reader.job, &JobOutcome::job);
        const Duration worst = (own == outcome_.jobs.end() ? Duration{} : own->outage) + gap +
                               delay + delay / 4 + restart_time_of(reader.group, reader.task);
        return gap / delay < policy.attempts() && worst <= record_.what_if.max_outage;
    }

    void note_reaction(const ReadingTask& reader, const ServiceRead& read) {
        const schema::Template& block = *reader.block;
        if (!restarts_its_task(block)) {
            const bool is_stale =
                block.once() || (block.envvars() && block.change_mode() == "noop");
            assumed_[is_stale
                         ? "These jobs keep the addresses from their start, and work with them"
                         : "These jobs learn new addresses without a restart, and keep serving"]
                .insert(reader.job);
            return;
        }
        if (!record_.instances.of(reader.job).has_restarted) return;
        JobOutcome& job = row_of(reader.job);
        if (job.reason.empty())
            job.reason = "its template restarts it when the service " + read.name + " changes";
        add_once(job.restarted_by, read.name);
        assumed_
            ["The templates of these jobs change with each instance that they read, and the "
             "nodes set no `wait` of their own"]
                .insert(reader.job);
    }

    void judge_unknown_reads(const ReadingTask& reader) {
        const auto index = [](const auto& view) {
            return view.table_index(state::Table::services);
        };
        if (index(record_.before) == index(record_.after)) return;
        const bool may_restart_all =
            reader.block != nullptr && restarts_all_at_once(*reader.block, reader.group);
        const Duration time = restart_time_of(reader.group, reader.task);
        if (may_restart_all && time > record_.what_if.max_outage)
            return add_once(outcome_.doubts,
                            "A template of " + job_label(reader.job) +
                                " does not show which services it reads, and a restart takes " +
                                whole_seconds(time) + ".");
        assumed_["These jobs do not show which services they read, and need none that changes"]
            .insert(reader.job);
    }

    static void add_once(std::vector<std::string>& list, const std::string& text) {
        if (std::ranges::count(list, text) == 0) list.push_back(text);
    }

    JobOutcome& row_of(const state::JobKey& key) {
        const auto found = std::ranges::find(outcome_.jobs, key, &JobOutcome::job);
        if (found != outcome_.jobs.end()) return *found;
        std::int64_t count = record_.instances.of(key).before;
        if (const auto facts = record_.what_if.jobs.find(key); facts != record_.what_if.jobs.end())
            count = std::min(count, facts->second.serving.value_or(count));
        return outcome_.jobs.emplace_back(JobOutcome{.job = key,
                                                     .before = count,
                                                     .lowest = count,
                                                     .running = count,
                                                     .running_range = {count, count}});
    }

    const CaseRecord& record_;
    WhatIfOutcome& outcome_;
    JobAssumptions& assumed_;
    std::map<std::string, std::vector<Provider>> providers_;  // by service, in both states
    std::map<ServiceRead, ServiceFate> fates_;
};

}  // namespace

void judge_readers(const CaseRecord& record, WhatIfOutcome& outcome, JobAssumptions& assumed) {
    ReaderChecker{record, outcome, assumed}.run();
}

void TemplateDelays::add(const schema::Job& job) {
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::Task& task : group.tasks()) {
            for (const schema::Template& block : task.templates()) {
                if (!restarts_its_task(block)) continue;
                const Duration delay =
                    bounded_time(templates::data_wait_of(block, {}).min.count()) +
                    bounded_time(block.splay());
                for (const ServiceRead& one : reads_of(block, {}).services) {
                    Duration& longest = services_[{one.namespace_, one.name}].delay;
                    longest = std::max(longest, delay);
                }
            }
        }
    }
}

void TemplateDelays::observe(const state::StateView& view, Instant now) {
    for (auto& [service, followed] : services_) {
        std::pair<std::size_t, std::uint64_t> seen{};
        for (const auto& one : state::instances_of(view.tables(), service)) {
            // The instances of a job that keeps crashing come and go for ever.
            const auto row = view.allocation(state::to_uuid(one->alloc_id()));
            if (row && !always_crashes(*state::indexed_group(row->job, row->body.task_group())))
                seen = {seen.first + 1, std::max(seen.second, one->changed_index())};
        }
        if (std::exchange(followed.seen, seen).value_or(seen) != seen)
            over_at_ = std::max(over_at_, now + followed.delay);
    }
}

}  // namespace drover::sim
