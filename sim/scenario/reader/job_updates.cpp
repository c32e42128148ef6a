#include "sim/scenario/reader/job_updates.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/schema/job.pb.h"
#include "sim/scenario/reader/job_templates.hpp"
#include "sim/scenario/suggestion.hpp"
#include "sim/scenario/verb.hpp"

namespace drover::sim {
namespace {

const char* source_key(Section& section) { return section.has("file") ? "file" : "hcl"; }

std::string kind_of(const JobLoad& job) {
    return (job.parameterized ? "parameterized " : "") +
           std::string{job.cron.empty() ? "" : "periodic "} + job.type;
}

void check_is_next_version(Section& section, const JobLoad& first, const JobLoad& next) {
    const std::string job = "job " + drover::quoted(first.id);
    const auto refuse_if = [&](bool is_wrong, const std::string& message) {
        if (is_wrong) section.refuse(source_key(section), message);
    };
    refuse_if(!first.spec, job + " is built from keys; give its first version as a job file too");
    refuse_if(first.namespace_ != next.namespace_,
              job + " is in the namespace " + drover::quoted(first.namespace_) +
                  ", and this file is in " + drover::quoted(next.namespace_) +
                  "; use the same namespace, or load the file as a job with another id");
    refuse_if(kind_of(first) != kind_of(next), job + " is a " + kind_of(first) +
                                                   " job, and an update cannot make it a " +
                                                   kind_of(next) + " job");
}

const JobLoad& updated_job(const StepInput& in, const std::string& id_in_file) {
    const std::string id = in.step[job_key].empty() ? id_in_file : in.step[job_key];
    const auto& jobs = in.scenario.jobs;
    const auto first = std::ranges::find(jobs, id, &JobLoad::id);
    if (first == jobs.end()) {
        std::vector<std::string> known;
        for (const JobLoad& job : jobs) known.push_back(job.id);
        in.section.refuse(source_key(in.section),
                          "there is no job " + drover::quoted(id) +
                              " to update; put a new job under load, with at" + suggest(id, known));
    }
    // `id` and `copies` under `load` give a job another ID than its file has.
    if (id != id_in_file && first->spec && first->spec->id() != id_in_file)
        in.section.refuse("job", "the file defines the job " + drover::quoted(id_in_file));
    return *first;
}

void add_needs(JobLoad& first, const JobLoad& next) {
    first.later_specs.push_back(next.spec);
    if (!first.service || (next.service && next.service->is_in_consul))
        first.service = next.service;
    if (!first.vault) first.vault = next.vault;
    if (!first.disconnect) first.disconnect = next.disconnect;
    if (next.identity_change != "noop") first.identity_change = next.identity_change;
    first.devices = std::max(first.devices, next.devices);
    first.cores = std::max(first.cores, next.cores);
    first.rolls |= next.rolls;
    first.may_wait |= next.may_wait;
}

}  // namespace

std::shared_ptr<const JobFile> read_submitted_file(const StepInput& in) {
    Section& section = in.section;
    if (!section.has("file") && !section.has("hcl")) {
        for (const char* const key :
             {"vars", "var_files", "may_wait", "run_for", "exit_code", "ready_after", "hangs_after",
              "stop_time", "needs_variable", "tasks"}) {
            if (section.has(key))
                section.refuse(key, "it belongs to a job file; add file, even if it is the same");
        }
        return nullptr;
    }
    for (const char* const key : {"in_place", "change"}) {
        if (section.has(key))
            section.refuse(key, "the job file says what changes; remove this key");
    }
    JobFile file = read_job_file(section, in.scenario);
    const JobLoad& first = updated_job(in, file.load.id);
    check_is_next_version(section, first, file.load);
    if (in.step.round == 1 && in.step.at && *in.step.at < first.at)
        section.refuse("at", "job " + drover::quoted(first.id) + " is registered only later");
    file.load.id = first.id;
    in.step.values[job_key.name] = first.id;
    return std::make_shared<const JobFile>(std::move(file));
}

bool add_as_update(Section& section, JobFile file, Scenario& scenario) {
    const JobLoad& next = file.load;
    const auto first = std::ranges::find(scenario.jobs, next.id, &JobLoad::id);
    if (first == scenario.jobs.end() || (!first->is_imported && next.at <= first->at)) return false;
    check_is_next_version(section, *first, next);
    for (const char* const key : {"every", "vault"}) {
        if (section.has(key)) section.refuse(key, "an update cannot change it; remove this key");
    }
    const auto earlier = std::ranges::count_if(
        scenario.timeline, [&](const Step& step) { return step[job_key] == next.id; });
    Step& step = scenario.timeline.emplace_back();
    step.position = section.position();
    step.id = "update-" + next.id + (earlier == 0 ? "" : "-" + std::to_string(earlier + 1));
    step.verb = find_verb(scenario.verbs, "register-job");
    step.text = "register-job, job: " + next.id + ", file: " + section.text("file").value_or("hcl");
    step.at = next.at;
    step.values[job_key.name] = next.id;
    step.values[file_key.name] = std::make_shared<const JobFile>(std::move(file));
    return true;
}

void prepare_for_updates(Scenario& scenario) {
    follow_template_reads(scenario);
    for (const Step& step : scenario.timeline) {
        const auto file = step[file_key];
        if (!file) continue;
        JobLoad& first = *std::ranges::find(scenario.jobs, file->load.id, &JobLoad::id);
        add_needs(first, file->load);
        add_warnings(*file, scenario);
        if (first.is_imported)
            add_warnings({file->load,
                          {"the first job file for an imported job replaces every task, because an "
                           "import keeps no config to compare with; scale-job changes only the "
                           "count, and `sim what-if --run` compares with the snapshot"}},
                         scenario);
    }
}

}  // namespace drover::sim
