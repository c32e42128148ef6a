#include "agent/client/templates/task_renderer.hpp"

#include <utility>

#include "agent/client/task_dir/crash_log.hpp"
#include "agent/crypto/digests.hpp"
#include "agent/log/log.hpp"
#include "engine/schema/objects/template_calls.hpp"
#include "engine/templates/env_file.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

using WorkKind = templates::Work::Kind;

// Watched templates keep their rendered text in memory. The node's limit applies only to tasks that
// hold more than held_by_any_task bytes.
constexpr std::size_t held_by_node_max = 256UL << 20U, held_by_any_task = 256UL << 10U;

SetupFailure failure_of(const schema::Template& block, const std::string& why, bool recoverable) {
    return {"template \"" + block.dest_path() + "\": " + why, recoverable};
}

bool may_tell_time(const schema::Template& block) {
    return schema::may_call(block, {"timestamp", "sprig_now"});
}

templates::WorkDone poll_files(const RenderedTemplate& last) {
    templates::WorkDone done;
    for (const auto& [path, stamp] : last.files) {
        const std::string current = file_stamp(path);
        done.has_changed = done.has_changed || current != stamp;
        done.file_stamps += current + "\n";
    }
    return done;
}

}  // namespace

TaskRenderer::TaskRenderer(TemplateTask task, std::shared_ptr<LastRender> last)
    : task_{std::move(task)}, last_{std::move(last)} {
    task_.view.is_cancelled = [this] { return has_ended_.load(); };
    for (schema::Template& block : std::exchange(task_.templates, {}))
        parts_.push_back({std::make_shared<const schema::Template>(std::move(block))});
}

templates::TaskSpec TaskRenderer::spec(bool is_recovered) const {
    const templates::WaitRules& rules = task_.view.rules;
    templates::TaskSpec spec{task_.key,   {},           rules,
                             task_.keeps, is_recovered, !task_.origin.secrets_in_env.empty()};
    for (const Part& part : parts_) spec.templates.push_back(part.block);
    return spec;
}

TaskRenderer::Done TaskRenderer::work(const templates::Work& work,
                                      const lookups::Subscribe& subscribe) {
    const std::lock_guard lock{last_->mutex};
    if (has_ended_) return {};
    load_kept_values();
    const std::size_t index = work.holder.part;
    const bool is_of_secrets = index == parts_.size();
    Done done =
        is_of_secrets ? work_on_secrets(work.kind, subscribe) : work_on_template(work, subscribe);
    if (!is_of_secrets) done.reads_files = !parts_[index].last.files.empty();
    if (!has_ended_ && (is_of_secrets || parts_[index].block->envvars())) save_kept_values();
    return done;
}

SavedValuesFile TaskRenderer::kept_file() const {
    return {task_.view.directory, task_.view.task, task_.node_secret};
}

void TaskRenderer::load_kept_values() {
    if (last_->saved) return;
    last_->saved = kept_file().load();
    last_->secrets = last_->saved->secrets;
    last_->texts = last_->saved->env_texts;
}

void TaskRenderer::save_kept_values() {
    SavedValues values;
    if (last_->secrets && !last_->secrets->empty()) values.secrets = last_->secrets;
    for (const Part& part : parts_) {
        const auto text = last_->texts.find(part.block->dest_path());
        if (part.block->envvars() && text != last_->texts.end()) values.env_texts.insert(*text);
    }
    if (values == last_->saved) return;
    if (const auto saved = kept_file().save(values); !saved) {
        log(LogLevel::warn, "client.template",
            task_.key.task + ": cannot save its secrets and variables for an agent restart: " +
                saved.error().message);
    }
    last_->saved = std::move(values);
}

Result<void> TaskRenderer::hold_text(std::size_t index, std::size_t bytes) {
    std::size_t& size = last_->sizes[index];
    const std::size_t held = last_->held - size + bytes;
    if (bytes > size && held > held_by_any_task &&
        *last_->held_by_node + (bytes - size) > held_by_node_max) {
        return fail(Errc::overloaded,
                    "the texts of the templates that this node keeps up to date come to more than "
                    "256 MiB; make them shorter, or run fewer of them on one node");
    }
    *last_->held_by_node += bytes;
    *last_->held_by_node -= std::exchange(size, bytes);
    last_->held = held;
    return {};
}

// Returns the text that the template rendered last. After an agent restart only the destination
// file has that text. The task may have edited the file, so it is never used for an `env` template.
std::optional<std::string> TaskRenderer::last_text(const Part& part) const {
    const auto before = last_->texts.find(part.block->dest_path());
    if (before != last_->texts.end()) return before->second;
    if (part.block->envvars()) return std::nullopt;
    auto there = read_rendered_file(*part.block, task_.view);
    return there ? std::optional{std::move(there->text)} : std::nullopt;
}

TaskRenderer::Rendering TaskRenderer::render(std::size_t index, WallTime at,
                                             const lookups::Subscribe& subscribe) {
    const CrashScope working{task_.key.allocation, CrashScope::Memory::large};
    const schema::Template& block = *parts_[index].block;
    lookups::RenderLookups used{subscribe};
    Rendering rendering{render_template(block, task_.view, at, used)};
    rendering.is_complete = used.is_complete();
    rendering.has_lookups = !used.is_empty();
    rendering.may_read_newer_data =
        !task_.baselines.empty() && used.may_have_changed_since(parts_[index].last.at);
    if (!rendering.filled || !rendering.is_complete) return rendering;
    const bool stays = rendering.has_lookups || !rendering.filled->files.empty() ||
                       block.envvars() || block.once();
    if (auto held = hold_text(index, stays ? rendering.filled->text.size() : 0); !held)
        rendering.filled = tl::unexpected{held.error()};
    return rendering;
}

// ---- secrets

TaskRenderer::Done TaskRenderer::work_on_secrets(WorkKind kind,
                                                 const lookups::Subscribe& subscribe) {
    if (kind == WorkKind::reuse_secrets)
        return use_secrets(last_->secrets.value_or(SecretValues{}));
    if (kind == WorkKind::forget_secrets) last_->secrets.reset();
    if (kind == WorkKind::hide_secrets) {
        for (const auto& [variable, names] : task_.origin.secrets_in_env)
            task_.view.unknown_variables.insert(variable);
    }
    if (kind != WorkKind::read_secrets) return {};
    lookups::RenderLookups used{subscribe};
    auto values = read_secrets(task_.secrets, task_.view.sources, used);
    if (!values) return {SetupFailure{values.error().message, false}};
    if (!used.is_complete()) return {.has_previous = last_->secrets.has_value()};
    return use_secrets(std::move(*values));
}

TaskRenderer::Done TaskRenderer::use_secrets(SecretValues values) {
    if (const auto checked = check_secret_names(task_.origin, values); !checked)
        return {SetupFailure{checked.error().message, true}};
    auto variables = variables_with_secrets(task_.view.environment, task_.origin, values);
    if (!variables) return {SetupFailure{variables.error().message, false}};
    last_->secrets = secrets_ = std::move(values);
    secret_variables_ = std::move(*variables);
    for (const auto& [name, value] : secret_variables_) task_.view.environment[name] = value;
    task_.view.has_secrets = !secret_variables_.empty();
    task_.view.unknown_variables.clear();
    return {};
}

// ---- templates

TaskRenderer::Done TaskRenderer::work_on_template(const templates::Work& work,
                                                  const lookups::Subscribe& subscribe) {
    const std::size_t index = work.holder.part;
    Part& part = parts_[index];
    switch (work.kind) {
        case WorkKind::keep_file:
            return keep_file(part);
        case WorkKind::render_first:
            return render_first(index, subscribe);
        case WorkKind::reuse_text:
            if (auto text = last_text(part))
                return write_first(part, {std::move(*text), {}, io::wall_now()}, true);
            return {failure_of(*part.block, "its previous text is gone", true)};
        case WorkKind::recover:
            return recover(index, subscribe);
        case WorkKind::poll_files:
            return poll_files(part.last);
        case WorkKind::render_again:
            return render_again(index, subscribe);
        default:
            return {};
    }
}

TaskRenderer::Done TaskRenderer::keep_file(Part& part) {
    if (!read_rendered_file(*part.block, task_.view)) return {};
    if (!part.block->envvars()) return {.has_previous = true};
    const auto before = last_->texts.find(part.block->dest_path());
    if (before == last_->texts.end()) return {};
    part.last.text = before->second;
    return {.has_previous = true};
}

// Most errors are recoverable, because another task may still create a file that the template
// reads.
TaskRenderer::Done TaskRenderer::render_first(std::size_t index,
                                              const lookups::Subscribe& subscribe) {
    Part& part = parts_[index];
    auto [filled, is_complete, has_lookups, unused] = render(index, io::wall_now(), subscribe);
    if (!is_complete) return {.has_previous = task_.keeps && last_text(part)};
    if (!filled) {
        const Error& error = filled.error();
        return {failure_of(*part.block, error.message, error.code != Errc::unsupported)};
    }
    const bool is_constant = part.block->once() || (!has_lookups && filled->files.empty());
    Done done = write_first(part, std::move(*filled), has_lookups);
    if (is_constant && !part.block->envvars()) std::string{}.swap(part.last.text);
    return done;
}

// On a restart, a static template keeps its existing file, which the task may have edited. The file
// is rewritten if the template reads files or lookups, or contains a token that may have expired.
// An `env` template is also rewritten, because its variables reach the driver config, which a task
// must not control.
TaskRenderer::Done TaskRenderer::write_first(Part& part, RenderedTemplate filled,
                                             bool has_lookups) {
    const schema::Template& block = *part.block;
    const bool keeps = task_.keeps && filled.files.empty() && !has_lookups && !block.envvars() &&
                       !filled.has_token;
    if (auto there = keeps ? read_rendered_file(block, task_.view) : fail(Errc::not_found, "")) {
        part.last = std::move(*there);
        return {};
    }
    if (const auto put = write_rendered_file(block, task_.view, filled); !put)
        return {failure_of(block, put.error().message, put.error().code != Errc::invalid_argument)};
    if (has_lookups || block.once()) last_->texts[block.dest_path()] = filled.text;
    part.last = std::move(filled);
    part.was_written = true;
    return {};
}

RenderOutcome TaskRenderer::rendered_task() const {
    RenderedTask filled{secret_variables_, secrets_, {}};
    for (const Part& part : parts_) {
        const schema::ChangeScript& script = part.block->change_script();
        if (part.was_written && script.run_on_first_render())
            filled.scripts.push_back(std::make_shared<schema::ChangeScript>(script));
        if (!part.block->envvars()) continue;
        auto variables = templates::parse_env(part.last.text);
        if (!variables)
            return tl::unexpected{failure_of(*part.block, variables.error().message, true)};
        for (auto& [name, value] : *variables) filled.variables[name] = std::move(value);
    }
    return filled;
}

// Drover renders some data in another way than Nomad: its version, indexes, and a choice of service
// instances. Nomad's file stays for as long as Drover renders the text that it first rendered.
void TaskRenderer::keep_nomads_file(std::size_t index, const Rendering& rendering) {
    Part& part = parts_[index];
    const auto baseline = task_.baselines.find(std::to_string(index));
    if (baseline == task_.baselines.end() || std::exchange(part.knows_baseline, true)) return;
    const std::string hash = login::sha256_of(rendering.filled->text);
    if (baseline->second.empty()) {
        // Any later difference is a real change, also one that happens while the agent is stopped.
        const bool keeps = !rendering.may_read_newer_data && rendering.filled->files.empty();
        baseline->second = keeps ? hash : "none";
        (void)kept_file().save_baselines(task_.baselines);
    }
    part.has_nomads_file = baseline->second == hash && rendering.filled->text != part.last.text;
    if (part.has_nomads_file) part.last.text = rendering.filled->text;
}

TaskRenderer::Done TaskRenderer::recover(std::size_t index, const lookups::Subscribe& subscribe) {
    Part& part = parts_[index];
    part.last = read_rendered_file(*part.block, task_.view)
                    .value_or(RenderedTemplate{{}, {}, io::wall_now()});
    Rendering rendering = render(index, part.last.at, subscribe);
    auto& [filled, is_complete, has_lookups, unused] = rendering;
    if (!is_complete) return {};
    if (!filled) return {SetupFailure{filled.error().message, false}};
    keep_nomads_file(index, rendering);
    part.last.files = std::move(filled->files);
    const bool has_changed = filled->text != part.last.text;
    // The stamps of the files from which the existing text was rendered are unknown.
    for (auto& [path, stamp] : part.last.files) stamp = has_changed ? "" : stamp;
    if (!has_changed && has_lookups) last_->texts[part.block->dest_path()] = part.last.text;
    if (!has_lookups && part.last.files.empty()) std::string{}.swap(part.last.text);
    return {.has_changed = has_changed};
}

// A difference that is caused only by the current time does not count as a change.
TaskRenderer::Done TaskRenderer::render_again(std::size_t index,
                                              const lookups::Subscribe& subscribe) {
    Part& part = parts_[index];
    for (auto& [path, stamp] : part.last.files) stamp = file_stamp(path);
    const bool tells_time = may_tell_time(*part.block);
    Rendering rendering = render(index, tells_time ? part.last.at : io::wall_now(), subscribe);
    const auto is_another = [&] {
        return rendering.is_complete && rendering.filled &&
               rendering.filled->text != part.last.text;
    };
    if (tells_time && is_another()) rendering = render(index, io::wall_now(), subscribe);
    if (!rendering.is_complete || has_ended_) return {};
    if (!rendering.filled) return {SetupFailure{rendering.filled.error().message, false}};
    keep_nomads_file(index, rendering);  // the recovery may have lacked its data
    bool has_changed = is_another();
    if (has_changed && std::exchange(part.has_nomads_file, false)) {
        task_.baselines[std::to_string(index)] = "none";
        (void)kept_file().save_baselines(task_.baselines);
        const auto file = read_rendered_file(*part.block, task_.view);
        has_changed = !file || file->text != rendering.filled->text;
    }
    if (has_changed) {
        if (const auto put = write_rendered_file(*part.block, task_.view, *rendering.filled); !put)
            return {SetupFailure{put.error().message, put.error().code != Errc::invalid_argument}};
    }
    part.last = std::move(*rendering.filled);
    if (rendering.has_lookups) last_->texts[part.block->dest_path()] = part.last.text;
    return {.has_changed = has_changed};
}

}  // namespace drover::agent
