#include "sim/scenario/reader/job_templates.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/canonical.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/scenario/reader/job_updates.hpp"
#include "sim/scenario/task_environment.hpp"
#include "sim/scenario/verb.hpp"

namespace drover::sim {
namespace {

// The simulated node gives a template with this destination a text of its own.
bool has_watched_template(const schema::Task& task) {
    return std::ranges::count(task.templates(), "local/config", &schema::Template::dest_path) != 0;
}

void for_each_read(const schema::Job& job, auto visit) {
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::Task& task : group.tasks()) {
            for (const schema::Template& block : task.templates())
                visit(task, reads_of(block, job.namespace_()));
        }
    }
}

class TemplateFollower {
public:
    explicit TemplateFollower(Scenario& scenario) : scenario_{scenario} {}

    void learn(const JobLoad& load) {
        if (!load.spec) return;
        dependencies_.learn(*load.spec);
        if (load.is_imported) {
            return for_each_read(*load.spec, [&](const schema::Task&, const TemplateReads& reads) {
                for (const VariableRead& one : reads.variables) {
                    if (!one.is_missing) real_variables_.insert(one.path + "@" + one.namespace_);
                }
            });
        }
        const auto add_services = [&](const auto& owner) {
            for (const schema::Service& one : owner.services()) {
                if (one.provider() != "nomad") only_in_consul_.insert(one.name());
            }
        };
        for (const schema::TaskGroup& group : load.spec->task_groups()) {
            add_services(group);
            std::ranges::for_each(group.tasks(), add_services);
        }
    }

    void follow(JobLoad& load) {
        if (!load.spec) return;
        bool reads_services = false;
        for_each_read(*load.spec, [&](const schema::Task& task, const TemplateReads& reads) {
            reads_services |= !reads.services.empty();
            warn_of_services(load, task, reads);
            if (!load.is_imported) warn_of_variables(load, task, reads);
        });
        if (reads_services && !load.is_imported) load.spec = with_read_lists(*load.spec);
    }

private:
    void warn(const JobLoad& load, const std::string& text) {
        add_warnings({load, {text}}, scenario_);
    }

    // Returns why the task's templates cannot follow services, or an empty text if they can.
    [[nodiscard]] std::string obstacle_for(const schema::Task& task) const {
        if (!scenario_.cluster.state && !scenario_.releases().empty())
            return "the scenario runs an earlier release";
        const bool has_writer =
            std::ranges::count(scenario_.clients, "variable-writer", &ClientLoad::kind) != 0;
        if (has_watched_template(task) && (task.has_vault() || has_writer))
            return "the task's template local/config follows a simulated secret instead; give it "
                   "another destination";
        return {};
    }

    void warn_of_services(const JobLoad& load, const schema::Task& task,
                          const TemplateReads& reads) {
        for (const ServiceRead& one : reads.services) {
            std::string why = load.is_imported ? "" : obstacle_for(task);
            if (one.is_in_consul &&
                (!scenario_.cluster.state || only_in_consul_.contains(one.name)))
                why =
                    "templates see only the imported instances of Consul; a change-templates "
                    "step restarts the tasks";
            if (!why.empty())
                warn(load, "a template reads the service " + drover::quoted(one.name) +
                               ", and does not follow it, because " + why);
        }
        if (reads.has_unknown_services && !load.is_imported)
            warn(load, "a template of task " + drover::quoted(task.name()) +
                           " does not show which services it reads, so it does not follow them; a "
                           "change-templates step restarts the tasks");
    }

    void warn_of_variables(const JobLoad& load, const schema::Task& task,
                           const TemplateReads& reads) {
        for (const VariableRead& one : reads.variables) {
            const std::string name = one.path + "@" + one.namespace_;
            if (one.waits == VariableRead::Waits::never || real_variables_.contains(name) ||
                variable_of(task, needed_variable_key) == name)
                continue;
            warn(load, "a template reads the variable " + one.path +
                           ", which is taken to exist; if it does not, write needs_variable: " +
                           one.path + " beside the file");
        }
    }

    [[nodiscard]] std::shared_ptr<const schema::Job> with_read_lists(
        const schema::Job& original) const {
        schema::Job listed = original;
        for (schema::TaskGroup& group : *listed.mutable_task_groups())
            std::ranges::for_each(*group.mutable_tasks(), &schema::Task::clear_templates);
        dependencies_.keep(original, listed);
        auto job = std::make_shared<schema::Job>(original);
        for (int i = 0; i < job->task_groups_size(); ++i) {
            for (auto lists = listed.task_groups(i).tasks().begin();
                 schema::Task& task : *job->mutable_task_groups(i)->mutable_tasks())
                take_read_lists(*lists++, task);
        }
        return job;
    }

    void take_read_lists(const schema::Task& listed, schema::Task& task) const {
        const auto reads_services = [](const schema::Template& block) {
            return !reads_of(block, {}).services.empty();
        };
        if (std::ranges::none_of(listed.templates(), reads_services) ||
            has_imported_text(task.templates(0)) || !obstacle_for(task).empty())
            return;
        std::string needed{variable_of(task, needed_variable_key)};
        for (auto list = listed.templates().begin();
             schema::Template& block : *task.mutable_templates()) {
            TemplateReads reads = reads_of(*list++, {});
            reads.variables.clear();
            if (!needed.empty()) {
                std::string namespace_ = cut_off(needed, '@');
                reads.variables.insert({std::move(namespace_), std::exchange(needed, {}),
                                        VariableRead::Waits::always, true});
            }
            // The hash lets a version with another text replace the tasks.
            const auto hash = schema::hash128(block.source_path() + block.embedded_tmpl(), 0);
            block.set_embedded_tmpl(imported_text(reads) + std::to_string(hash.low) + "\n");
            block.clear_source_path();
        }
    }

    Scenario& scenario_;
    Dependencies dependencies_;
    std::set<std::string> real_variables_;  // PATH@NAMESPACE of those that the snapshot had
    std::set<std::string> only_in_consul_;  // services that job files register there
};

}  // namespace

void follow_template_reads(Scenario& scenario) {
    TemplateFollower follower{scenario};
    for (const JobLoad& load : scenario.jobs) follower.learn(load);
    for (const Step& step : scenario.timeline) {
        if (const auto file = step[file_key]) follower.learn(file->load);
    }
    for (JobLoad& load : scenario.jobs) follower.follow(load);
    for (Step& step : scenario.timeline) {
        if (!step[file_key]) continue;
        JobFile file = *step[file_key];
        follower.follow(file.load);
        step.values[file_key.name] = std::make_shared<const JobFile>(std::move(file));
    }
}

}  // namespace drover::sim
