// Renders the `secret` and `template` blocks of one task start, and keeps the files up to date
// while the task runs. This class decides when a changed template restarts or signals the task, or
// runs a script (change_mode). It has no thread and never waits for data. TemplateWatch calls it,
// one call at a time, when a lookup changes or a requested time arrives.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "agent/client/templates/render_lookups.hpp"
#include "agent/client/templates/saved_values.hpp"
#include "agent/client/templates/template_wait.hpp"
#include "agent/client/templates/template_watch.hpp"

namespace drover::agent {

// The render results that all starts of one task share. They let the task restart while no server
// answers.
struct LastRender {
    explicit LastRender(std::shared_ptr<std::atomic<std::size_t>> of_node)
        : held_by_node{std::move(of_node)} {}
    ~LastRender() { *held_by_node -= held; }
    LastRender(const LastRender&) = delete;
    LastRender& operator=(const LastRender&) = delete;

    // This is held for a whole call, so that an old start cannot overwrite a newer start's file.
    std::mutex mutex;
    std::map<std::string, std::string> texts;  // by destination
    std::optional<SecretValues> secrets;
    std::optional<SavedValues> saved;  // empty until the file has been read
    // These count the bytes of rendered text in memory: per template, for this task, and for the
    // node.
    std::map<std::size_t, std::size_t> sizes;
    std::size_t held{};
    const std::shared_ptr<std::atomic<std::size_t>> held_by_node;
};

class TaskTemplates {
public:
    using Clock = std::chrono::steady_clock;
    using ChangedParts = std::set<std::size_t>;  // indexes of templates whose lookups changed
    struct Progress {
        std::optional<RenderOutcome> outcome{};    // set when render_initial() has finished
        ChangeAction action{};                     // set by follow()
        std::optional<Clock::time_point> again{};  // when to call again, even without changes
    };

    TaskTemplates(TemplateTask task, lookups::LookupHub& hub, std::uint64_t number,
                  std::shared_ptr<LastRender> last);
    ~TaskTemplates();
    TaskTemplates(const TaskTemplates&) = delete;
    TaskTemplates& operator=(const TaskTemplates&) = delete;

    // Renders the templates before the task starts. `notify` receives the missing dependencies.
    [[nodiscard]] Progress render_initial(const ChangedParts& changes,
                                          const std::function<void(std::string)>& notify);
    // Updates the templates while the task runs. If render_initial() was never called, the task is
    // treated as recovered after an agent restart.
    [[nodiscard]] Progress follow(const ChangedParts& changes);
    [[nodiscard]] bool follows_anything() const;
    // Aborts a rendering in progress, and makes later calls do nothing. This may be called from any
    // thread.
    void end() { has_ended_ = true; }

private:
    using Step = tl::expected<void, SetupFailure>;
    using MissingLookups = std::vector<lookups::MissingLookup>;
    struct Part {
        schema::Template block;
        RenderedTemplate last{};       // the text that the task last received
        std::set<std::string> keys{};  // the lookups of the last complete rendering
        bool has_lookups{};
        bool is_rendered{};
        bool was_written{};
        bool is_retired{};      // the output can no longer change
        bool awaits_answers{};  // the last rendering started new lookups
        Debouncer file_changes{TemplateWait{}};
        Debouncer data_changes{TemplateWait{}};
        std::uint64_t changes{}, changes_rendered{};
    };
    struct Rendering {
        Result<RenderedTemplate> filled;
        MissingLookups gaps;  // if this is not empty, `filled` is meaningless
    };

    [[nodiscard]] Progress render_all(const ChangedParts& changes,
                                      const std::function<void(std::string)>& notify);
    [[nodiscard]] SavedValuesFile kept_file() const;
    void load_kept_values();
    void save_kept_values();
    [[nodiscard]] Result<void> hold_text(std::size_t index, std::size_t bytes);
    [[nodiscard]] std::optional<std::string> last_text(const Part& part) const;
    [[nodiscard]] Rendering render(std::size_t index, WallTime at);
    void retire_if_constant(std::size_t index);
    [[nodiscard]] Step find_secrets(MissingLookups& gaps);
    [[nodiscard]] Step render_part(std::size_t index, MissingLookups& gaps);
    [[nodiscard]] bool keep_once(Part& part);
    [[nodiscard]] Step write_initial(Part& part, RenderedTemplate filled);
    [[nodiscard]] RenderOutcome rendered_task() const;
    [[nodiscard]] Progress wait_for(const MissingLookups& gaps,
                                    const std::function<void(std::string)>& notify);
    [[nodiscard]] bool is_due(Part& part, bool has_changes);
    [[nodiscard]] bool rerender(std::size_t index);
    [[nodiscard]] bool recover_secrets();
    void recover_templates(std::size_t index);
    [[nodiscard]] std::optional<Clock::time_point> next_poll() const;

    TemplateTask task_;
    lookups::LookupHub* hub_;
    std::uint64_t number_;
    std::shared_ptr<LastRender> last_;
    std::vector<Part> parts_;
    std::optional<SecretValues> secrets_;
    std::map<std::string, std::string> secret_variables_;
    MissingLookups bridged_;  // lookups for which the previous start's values are used
    Clock::time_point next_message_;
    std::string message_;
    bool has_begun_{};
    std::atomic<bool> has_ended_{false};
};

}  // namespace drover::agent
