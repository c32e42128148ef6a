// Carries out the engine's work on the `secret` and `template` blocks of one task start: it
// renders, compares and writes. engine/templates/task_templates.hpp decides what is done, and when.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "agent/client/templates/render_lookups.hpp"
#include "agent/client/templates/saved_values.hpp"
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

    // This is held for a whole work, so that an old start cannot overwrite a newer start's file.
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

class TaskRenderer {
public:
    TaskRenderer(TemplateTask task, std::shared_ptr<LastRender> last);
    ~TaskRenderer() = default;
    TaskRenderer(const TaskRenderer&) = delete;
    TaskRenderer& operator=(const TaskRenderer&) = delete;

    [[nodiscard]] templates::TaskSpec spec(bool is_recovered) const;
    // May block. Call it, and the next two functions, from one thread at a time.
    [[nodiscard]] templates::WorkDone work(const templates::Work& work,
                                           const lookups::Subscribe& subscribe);
    // Returns what the first rendering gives to the task.
    [[nodiscard]] RenderOutcome rendered_task() const;
    // Aborts a rendering in progress, and makes later work do nothing. This may be called from any
    // thread.
    void end() { has_ended_ = true; }
    [[nodiscard]] bool has_ended() const { return has_ended_; }
    void wait_until_idle() const { const std::lock_guard lock{last_->mutex}; }

private:
    using Done = templates::WorkDone;
    struct Part {
        templates::TemplatePtr block;
        RenderedTemplate last{};  // the text that the task last received
        bool was_written{};
        bool knows_baseline{};
        bool has_nomads_file{};  // `last` is the text that this file stands for
    };
    struct Rendering {
        Result<RenderedTemplate> filled;  // meaningless unless it is complete
        bool is_complete{};
        bool has_lookups{};
        bool may_read_newer_data{};  // than the last text
    };

    [[nodiscard]] SavedValuesFile kept_file() const;
    void load_kept_values();
    void save_kept_values();
    [[nodiscard]] Result<void> hold_text(std::size_t index, std::size_t bytes);
    [[nodiscard]] std::optional<std::string> last_text(const Part& part) const;
    [[nodiscard]] Rendering render(std::size_t index, WallTime at,
                                   const lookups::Subscribe& subscribe);

    [[nodiscard]] Done work_on_secrets(templates::Work::Kind kind,
                                       const lookups::Subscribe& subscribe);
    [[nodiscard]] Done use_secrets(SecretValues values);
    [[nodiscard]] Done work_on_template(const templates::Work& work,
                                        const lookups::Subscribe& subscribe);
    [[nodiscard]] Done keep_file(Part& part);
    [[nodiscard]] Done render_first(std::size_t index, const lookups::Subscribe& subscribe);
    [[nodiscard]] Done write_first(Part& part, RenderedTemplate filled, bool has_lookups);
    void keep_nomads_file(std::size_t index, const Rendering& rendering);
    [[nodiscard]] Done recover(std::size_t index, const lookups::Subscribe& subscribe);
    [[nodiscard]] Done render_again(std::size_t index, const lookups::Subscribe& subscribe);

    TemplateTask task_;
    std::shared_ptr<LastRender> last_;
    std::vector<Part> parts_;
    SecretValues secrets_;
    std::map<std::string, std::string> secret_variables_;
    std::atomic<bool> has_ended_{false};
};

}  // namespace drover::agent
