// See task_templates.hpp.
#include "agent/client/templates/task_templates.hpp"

#include <algorithm>
#include <utility>

#include "agent/client/task_dir/crash_log.hpp"
#include "agent/client/templates/env_file.hpp"
#include "agent/log/log.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration file_poll_interval = std::chrono::seconds{2};
constexpr Duration poll_interval_min = std::chrono::milliseconds{5};
constexpr Duration poll_interval_max = std::chrono::hours{24};
// The minimum time between two "Missing" task events. The first event also waits this long while
// fetches are still pending.
constexpr Duration missing_message_pause = std::chrono::seconds{3};
constexpr std::size_t missing_names_max = 3;
// Watched templates keep their rendered text in memory. The node's limit applies only to tasks that
// hold more than held_by_any_task bytes.
constexpr std::size_t held_by_node_max = 256UL << 20U, held_by_any_task = 256UL << 10U;

bool is_answered(const lookups::MissingLookup& gap) { return gap.state.is_answered; }

// Returns true if the fetch failed for a reason other than missing data or a denied permission.
bool is_outage(const lookups::MissingLookup& gap) {
    return gap.state.failure && gap.state.failure->code != Errc::permission_denied;
}

// Builds the "Missing" task event. Failed lookups are listed first, because they need an operator's
// attention.
std::string missing_text(std::vector<lookups::MissingLookup> gaps) {
    std::ranges::stable_sort(gaps, {}, [](const lookups::MissingLookup& gap) {
        return std::tuple<bool, bool, const std::string&>{!gap.state.failure, !is_answered(gap),
                                                          gap.name};
    });
    const auto twice = std::ranges::unique(gaps, {}, &lookups::MissingLookup::name);
    gaps.erase(twice.begin(), twice.end());
    std::string text = "Missing: ";
    for (std::size_t i = 0; i < std::min(gaps.size(), missing_names_max); ++i)
        text += (i == 0 ? "" : ", ") + gaps[i].name;
    if (gaps.size() > missing_names_max)
        text += ", and " + std::to_string(gaps.size() - missing_names_max) + " more";
    if (const auto& failure = gaps.front().state.failure) text += ": " + failure->message;
    return text;
}

tl::unexpected<SetupFailure> refuse_block(const schema::Template& block, const std::string& why,
                                          bool recoverable) {
    return tl::unexpected{
        SetupFailure{"template \"" + block.dest_path() + "\": " + why, recoverable}};
}

bool may_tell_time(const schema::Template& block) {
    const std::string& text = block.embedded_tmpl();
    return !block.source_path().empty() || text.find("timestamp") != std::string::npos ||
           text.find("sprig_now") != std::string::npos;
}

void apply_change_mode(ChangeAction& action, const schema::Template& block) {
    const std::string& mode = block.change_mode();
    if (mode != "noop") action.splay = std::max(action.splay, Duration{block.splay()});
    if (mode == "signal") action.signals.insert(block.change_signal());
    if (mode == "script")
        action.scripts.push_back(std::make_shared<schema::ChangeScript>(block.change_script()));
    if (!mode.empty() && mode != "restart") return;
    action.restart = true;
    action.rolling = action.rolling || block.rolling();
}

}  // namespace

TaskTemplates::TaskTemplates(TemplateTask task, lookups::LookupHub& hub, std::uint64_t number,
                             std::shared_ptr<LastRender> last)
    : task_{std::move(task)},
      hub_{&hub},
      number_{number},
      last_{std::move(last)},
      next_message_{Clock::now() + missing_message_pause} {
    task_.view.is_cancelled = [this] { return has_ended_.load(); };
    for (schema::Template& block : std::exchange(task_.templates, {})) {
        Part& part = parts_.emplace_back(Part{std::move(block)});
        part.file_changes = Debouncer{wait_of(part.block, task_.view.rules)};
        part.data_changes = Debouncer{data_wait_of(part.block, task_.view.rules)};
    }
}

// The lookups of the `secret` blocks use the index after the last template.
TaskTemplates::~TaskTemplates() {
    for (std::size_t i = 0; i <= parts_.size(); ++i) hub_->keep_only({number_, i}, {});
}

bool TaskTemplates::follows_anything() const {
    return !secrets_ || !std::ranges::all_of(parts_, &Part::is_retired);
}

SavedValuesFile TaskTemplates::kept_file() const {
    return {task_.view.directory, task_.view.task, task_.node_secret};
}

void TaskTemplates::load_kept_values() {
    if (last_->saved) return;
    last_->saved = kept_file().load();
    last_->secrets = last_->saved->secrets;
    last_->texts = last_->saved->env_texts;
}

void TaskTemplates::save_kept_values() {
    SavedValues values;
    if (last_->secrets && !last_->secrets->empty()) values.secrets = last_->secrets;
    for (const Part& part : parts_) {
        const auto text = last_->texts.find(part.block.dest_path());
        if (part.block.envvars() && text != last_->texts.end()) values.env_texts.insert(*text);
    }
    if (values == last_->saved) return;
    if (const auto saved = kept_file().save(values); !saved) {
        log(LogLevel::warn, "client.template",
            task_.key.task + ": cannot save its secrets and variables for an agent restart: " +
                saved.error().message);
    }
    last_->saved = std::move(values);
}

Result<void> TaskTemplates::hold_text(std::size_t index, std::size_t bytes) {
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
std::optional<std::string> TaskTemplates::last_text(const Part& part) const {
    const auto before = last_->texts.find(part.block.dest_path());
    if (before != last_->texts.end()) return before->second;
    if (part.block.envvars()) return std::nullopt;
    auto there = read_rendered_file(part.block, task_.view);
    return there ? std::optional{std::move(there->text)} : std::nullopt;
}

// An incomplete rendering keeps the previous lookups subscribed. It may have stopped before lookups
// that the next complete rendering needs.
TaskTemplates::Rendering TaskTemplates::render(std::size_t index, WallTime at) {
    const CrashScope working{task_.key.allocation, CrashScope::Memory::large};
    Part& part = parts_[index];
    lookups::RenderLookups lookups_used{*hub_, {number_, index}};
    Rendering rendering{render_template(part.block, task_.view, at, lookups_used), {}};
    rendering.gaps = lookups_used.gaps();
    std::set<std::string> keys = lookups_used.keys();
    if (rendering.filled && rendering.gaps.empty()) {
        part.keys = keys;
    } else {
        keys.insert(part.keys.begin(), part.keys.end());
    }
    hub_->keep_only({number_, index}, keys);
    part.has_lookups = !keys.empty();
    part.awaits_answers = !std::ranges::all_of(rendering.gaps, is_answered);
    if (!rendering.filled || !rendering.gaps.empty()) return rendering;
    const bool stays = part.has_lookups || !rendering.filled->files.empty() ||
                       part.block.envvars() || part.block.once();
    if (auto held = hold_text(index, stays ? rendering.filled->text.size() : 0); !held)
        rendering.filled = tl::unexpected{held.error()};
    return rendering;
}

void TaskTemplates::retire_if_constant(std::size_t index) {
    Part& part = parts_[index];
    part.is_retired = part.block.once() || (!part.has_lookups && part.last.files.empty());
    if (part.is_retired) hub_->keep_only({number_, index}, {});
    if (part.is_retired && !part.block.envvars()) std::string{}.swap(part.last.text);
}

// ---- before the task starts

TaskTemplates::Progress TaskTemplates::render_initial(
    const ChangedParts& changes, const std::function<void(std::string)>& notify) {
    const std::lock_guard lock{last_->mutex};
    if (has_ended_) return {};
    load_kept_values();
    Progress progress = render_all(changes, notify);
    if (has_ended_) return {};  // a cancelled rendering does not fail the task
    save_kept_values();
    return progress;
}

TaskTemplates::Progress TaskTemplates::render_all(const ChangedParts& changes,
                                                  const std::function<void(std::string)>& notify) {
    has_begun_ = true;
    MissingLookups gaps;
    Step done = find_secrets(gaps);
    for (std::size_t i = 0; done && secrets_ && !has_ended_ && i < parts_.size(); ++i) {
        const Part& part = parts_[i];
        if (part.is_retired || (part.is_rendered && !changes.contains(i))) continue;
        const bool one_waits = !gaps.empty();
        done = render_part(i, gaps);
        // The error is ignored for now, because this template may read the output of an earlier
        // template that is still waiting.
        if (!done && one_waits && done.error().recoverable) done = {};
    }
    if (has_ended_) return {};
    if (!done) return {RenderOutcome{tl::unexpected{done.error()}}};
    if (!gaps.empty()) return wait_for(gaps, notify);
    if (!bridged_.empty()) notify(missing_text(bridged_) + "; the task restarts with what it had");
    return {rendered_task()};
}

TaskTemplates::Progress TaskTemplates::wait_for(const MissingLookups& gaps,
                                                const std::function<void(std::string)>& notify) {
    const auto hopeless =
        std::ranges::find_if(gaps, [](const auto& gap) { return gap.state.retries_exhausted; });
    if (hopeless != gaps.end()) {
        return {RenderOutcome{tl::unexpected{SetupFailure{
            "Template failed: " + hopeless->name + ": " + hopeless->state.failure->message,
            true}}}};
    }
    const std::string message = missing_text(gaps);
    if (message == message_) return {};
    const bool is_first_finding = message_.empty() && std::ranges::all_of(gaps, is_answered);
    if (!is_first_finding && Clock::now() < next_message_) return {.again = next_message_};
    next_message_ = Clock::now() + missing_message_pause;
    notify(message_ = message);
    return {};
}

TaskTemplates::Step TaskTemplates::find_secrets(MissingLookups& gaps) {
    if (secrets_) return {};
    const lookups::Holder holder{number_, parts_.size()};
    lookups::RenderLookups lookups_used{*hub_, holder};
    auto values = read_secrets(task_.secrets, task_.view.sources, lookups_used);
    if (!values) return tl::unexpected{SetupFailure{values.error().message, false}};
    if (!lookups_used.gaps().empty()) {
        const auto is_withdrawn = [](const auto& gap) {
            return is_answered(gap) && !is_outage(gap);
        };
        if (std::ranges::any_of(lookups_used.gaps(), is_withdrawn)) last_->secrets.reset();
        const bool is_bridged =
            task_.keeps && last_->secrets && std::ranges::all_of(lookups_used.gaps(), is_outage);
        MissingLookups& noted = is_bridged ? bridged_ : gaps;
        noted.insert(noted.end(), lookups_used.gaps().begin(), lookups_used.gaps().end());
        if (!is_bridged) return {};
        values = *last_->secrets;
    }
    if (const auto checked = check_secret_names(task_.origin, *values); !checked)
        return tl::unexpected{SetupFailure{checked.error().message, true}};
    auto variables = variables_with_secrets(task_.view.environment, task_.origin, *values);
    if (!variables) return tl::unexpected{SetupFailure{variables.error().message, false}};
    hub_->keep_only(holder, {});
    last_->secrets = secrets_ = std::move(*values);
    secret_variables_ = std::move(*variables);
    for (const auto& [name, value] : secret_variables_) task_.view.environment[name] = value;
    task_.view.has_secrets = !secret_variables_.empty();
    task_.view.unknown_variables.clear();
    return {};
}

// A template with `once` is not rendered again on a restart that keeps templates.
bool TaskTemplates::keep_once(Part& part) {
    if (!task_.keeps || !part.block.once()) return false;
    const auto there = read_rendered_file(part.block, task_.view);
    const auto before = last_->texts.find(part.block.dest_path());
    if (!there || (part.block.envvars() && before == last_->texts.end())) return false;
    if (part.block.envvars()) part.last.text = before->second;
    return part.is_rendered = part.is_retired = true;
}

TaskTemplates::Step TaskTemplates::render_part(std::size_t index, MissingLookups& gaps) {
    Part& part = parts_[index];
    if (keep_once(part)) return {};
    part.is_rendered = false;
    auto [filled, own_gaps] = render(index, io::wall_now());
    if (!own_gaps.empty()) {
        // On a restart, missing data falls back to the previous text, which a running task would
        // also keep.
        auto before = task_.keeps && !part.awaits_answers ? last_text(part) : std::nullopt;
        const bool is_bridged = before.has_value();
        MissingLookups& noted = is_bridged ? bridged_ : gaps;
        noted.insert(noted.end(), own_gaps.begin(), own_gaps.end());
        if (!is_bridged) return {};
        filled = RenderedTemplate{std::move(*before), {}, io::wall_now()};
    }
    // Most errors are recoverable, because another task may still create a file that the template
    // reads.
    if (!filled) {
        return refuse_block(part.block, filled.error().message,
                            filled.error().code != Errc::unsupported);
    }
    if (auto placed = write_initial(part, std::move(*filled)); !placed) return placed;
    part.is_rendered = true;
    retire_if_constant(index);
    return {};
}

// On a restart, a static template keeps its existing file, which the task may have edited. The file
// is rewritten if the template reads files or lookups, or contains a token that may have expired.
// An `env` template is also rewritten, because its variables reach the driver config, which a task
// must not control.
TaskTemplates::Step TaskTemplates::write_initial(Part& part, RenderedTemplate filled) {
    const bool keeps = task_.keeps && filled.files.empty() && !part.has_lookups &&
                       !part.block.envvars() && !filled.has_token;
    if (auto there =
            keeps ? read_rendered_file(part.block, task_.view) : fail(Errc::not_found, "")) {
        part.last = std::move(*there);
        return {};
    }
    if (const auto put = write_rendered_file(part.block, task_.view, filled); !put) {
        return refuse_block(part.block, put.error().message,
                            put.error().code != Errc::invalid_argument);
    }
    if (part.has_lookups || part.block.once()) last_->texts[part.block.dest_path()] = filled.text;
    part.last = std::move(filled);
    part.was_written = true;
    return {};
}

RenderOutcome TaskTemplates::rendered_task() const {
    RenderedTask filled{secret_variables_, *secrets_, {}};
    for (const Part& part : parts_) {
        const schema::ChangeScript& script = part.block.change_script();
        if (part.was_written && script.run_on_first_render())
            filled.scripts.push_back(std::make_shared<schema::ChangeScript>(script));
        if (!part.block.envvars()) continue;
        auto variables = parse_env(part.last.text);
        if (!variables) return refuse_block(part.block, variables.error().message, true);
        for (auto& [name, value] : *variables) filled.variables[name] = std::move(value);
    }
    return filled;
}

// ---- while the task runs

TaskTemplates::Progress TaskTemplates::follow(const ChangedParts& changes) {
    const std::lock_guard lock{last_->mutex};
    if (has_ended_) return {};
    load_kept_values();
    Progress progress;
    const bool looks_for_secrets = !secrets_ && (!has_begun_ || changes.contains(parts_.size()));
    if (looks_for_secrets && recover_secrets()) {
        has_begun_ = true;
        for (std::size_t i = 0; i < parts_.size() && !has_ended_; ++i) recover_templates(i);
    }
    if (!has_begun_) return {};
    for (std::size_t i = 0; i < parts_.size() && !has_ended_; ++i) {
        Part& part = parts_[i];
        if (!part.is_retired && is_due(part, changes.contains(i)) && rerender(i))
            apply_change_mode(progress.action, part.block);
    }
    if (has_ended_) return {};
    save_kept_values();
    progress.again = next_poll();
    return progress;
}

// Reads the secrets of a recovered task again, because templates see them in the environment and
// would render differently without them. If the secrets are unavailable, only templates that do not
// use them are updated. Returns true if the templates must be recovered now.
bool TaskTemplates::recover_secrets() {
    if (task_.origin.secrets_in_env.empty()) {
        secrets_.emplace();
        return true;
    }
    MissingLookups gaps;
    const Step found = find_secrets(gaps);
    if (secrets_) return true;
    if (has_begun_ || !std::ranges::all_of(gaps, is_answered)) return false;
    log(LogLevel::warn, "client.template",
        task_.key.task + ": templates that use its secrets are not updated: " +
            (found ? missing_text(gaps) : found.error().reason));
    for (const auto& [variable, names] : task_.origin.secrets_in_env)
        task_.view.unknown_variables.insert(variable);
    return true;
}

// Recovers one template after an agent restart. The destination file is taken as the text that the
// task last received. If the template now renders differently, it counts as changed.
void TaskTemplates::recover_templates(std::size_t index) {
    Part& part = parts_[index];
    part.is_retired = part.block.once();
    if (part.is_retired) return;
    part.last = read_rendered_file(part.block, task_.view)
                    .value_or(RenderedTemplate{{}, {}, io::wall_now()});
    auto [filled, gaps] = render(index, part.last.at);
    if (filled && gaps.empty()) {
        part.last.files = std::move(filled->files);
        if (filled->text != part.last.text) {
            for (auto& [path, trace] : part.last.files) trace.clear();
            ++part.changes;
        } else if (part.has_lookups) {
            last_->texts[part.block.dest_path()] = part.last.text;
        }
    }
    retire_if_constant(index);
    if (!part.has_lookups) part.changes_rendered = part.changes;
}

bool TaskTemplates::is_due(Part& part, bool has_changes) {
    const auto now = Clock::now();
    if (has_changes) ++part.changes;
    Debouncer::Stamps files;
    for (const auto& [path, trace] : part.last.files) files[path] = file_stamp(path);
    const bool files_settled = part.file_changes.settled(part.last.files, files, now);
    const bool data_settled = part.data_changes.settled(
        {{"", std::to_string(part.changes_rendered)}}, {{"", std::to_string(part.changes)}}, now);
    // The change that introduced new lookups has already been debounced, so their values are
    // rendered immediately.
    return files_settled || data_settled || (has_changes && part.awaits_answers);
}

// Renders the template again, and returns true if the file changed. A difference that is caused
// only by the current time does not count as a change.
bool TaskTemplates::rerender(std::size_t index) {
    Part& part = parts_[index];
    part.changes_rendered = part.changes;
    (void)part.data_changes.settled({}, {}, Clock::now());
    for (auto& [path, trace] : part.last.files) trace = file_stamp(path);
    const bool tells_time = may_tell_time(part.block);
    Rendering rendering = render(index, tells_time ? part.last.at : io::wall_now());
    const auto is_another = [&] {
        return rendering.gaps.empty() && rendering.filled &&
               rendering.filled->text != part.last.text;
    };
    if (tells_time && is_another()) rendering = render(index, io::wall_now());
    const auto warn = [&](const std::string& why) {
        log(LogLevel::warn, "client.template",
            task_.key.task + ": template \"" + part.block.dest_path() + "\": " + why +
                "; the file is unchanged until this is fixed");
        return false;
    };
    if (part.awaits_answers || has_ended_) return false;
    if (!rendering.gaps.empty()) return warn(missing_text(rendering.gaps));
    if (!rendering.filled) return warn(rendering.filled.error().message);
    const bool changed = is_another();
    if (changed) {
        const auto put = write_rendered_file(part.block, task_.view, *rendering.filled);
        if (!put) return warn(put.error().message);
    }
    part.last = std::move(*rendering.filled);
    if (part.has_lookups) last_->texts[part.block.dest_path()] = part.last.text;
    return changed;
}

// Returns the time of the next poll. Only templates that read files or have a pending `wait` need
// one.
std::optional<TaskTemplates::Clock::time_point> TaskTemplates::next_poll() const {
    const auto now = Clock::now();
    std::optional<Duration> shortest;
    const auto consider = [&](std::optional<Duration> pause) {
        if (pause) shortest = std::min(*pause, shortest.value_or(poll_interval_max));
    };
    for (const Part& part : parts_) {
        if (part.is_retired) continue;
        if (!part.last.files.empty()) consider(file_poll_interval);
        consider(part.file_changes.left(now));
        consider(part.data_changes.left(now));
    }
    if (!shortest) return std::nullopt;
    return now + std::max(*shortest, poll_interval_min);
}

}  // namespace drover::agent
