// The `secret` and `template` blocks of one start of one task: filled in before it, and kept up to
// date while it runs. It has no thread and never waits: TemplateWatch calls it when there is news
// or at the time that it has asked for, one call at a time.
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

#include "agent/client/templates/asking.hpp"
#include "agent/client/templates/saved_values.hpp"
#include "agent/client/templates/template_wait.hpp"
#include "agent/client/templates/template_watch.hpp"

namespace drover::agent {

// What the starts of one task have in common. With it a task can restart while no server answers.
struct LastFilling {
    explicit LastFilling(std::shared_ptr<std::atomic<std::size_t>> of_node)
        : held_by_node{std::move(of_node)} {}
    ~LastFilling() { *held_by_node -= held; }
    LastFilling(const LastFilling&) = delete;
    LastFilling& operator=(const LastFilling&) = delete;

    std::mutex mutex;  // held for a whole call, so that an old start writes no file after a new one
    std::map<std::string, std::string> texts;  // by destination
    std::optional<SecretValues> secrets;
    std::optional<KeptValues> saved;  // none: their file has not been read yet
    // The bytes of the texts that stay in memory: by template, of this task, and of all tasks.
    std::map<std::size_t, std::size_t> sizes;
    std::size_t held{};
    const std::shared_ptr<std::atomic<std::size_t>> held_by_node;
};

class TaskTemplates {
public:
    using Clock = std::chrono::steady_clock;
    using News = std::set<std::size_t>;  // the parts whose lookups have changed
    struct Progress {
        std::optional<FilledOrNot> outcome{};      // of fill(), once it has come to an end
        TemplateWish wish{};                       // of follow()
        std::optional<Clock::time_point> again{};  // when to call again without news
    };

    TaskTemplates(TemplateTask task, lookups::LookupHub& hub, std::uint64_t number,
                  std::shared_ptr<LastFilling> last);
    ~TaskTemplates();
    TaskTemplates(const TaskTemplates&) = delete;
    TaskTemplates& operator=(const TaskTemplates&) = delete;

    // Before the start. `tell` gets what the task waits for.
    [[nodiscard]] Progress fill(const News& news, const std::function<void(std::string)>& tell);
    // While it runs. Without an earlier fill() the task ran before this agent did.
    [[nodiscard]] Progress follow(const News& news);
    [[nodiscard]] bool follows_anything() const;
    // From any thread: a rendering that is under way ends, and later calls do nothing.
    void end() { has_ended_ = true; }

private:
    using Step = tl::expected<void, SetupFailure>;
    using Gaps = std::vector<lookups::Gap>;
    struct Part {
        schema::Template block;
        RenderedTemplate last{};       // what the task was given
        std::set<std::string> keys{};  // of the lookups of the last whole rendering
        bool has_lookups{};
        bool is_filled{};
        bool was_written{};
        bool is_retired{};      // nothing can change it any more
        bool awaits_answers{};  // its last rendering found new lookups
        GatheredChanges file_changes{TemplateWait{}};
        GatheredChanges data_changes{TemplateWait{}};
        std::uint64_t news{}, news_rendered{};
    };
    struct Rendering {
        Result<RenderedTemplate> filled;
        Gaps gaps;  // not empty: `filled` means nothing
    };

    [[nodiscard]] Progress fill_all(const News& news, const std::function<void(std::string)>& tell);
    [[nodiscard]] KeptValuesFile kept_file() const;
    void load_kept_values();
    void save_kept_values();
    [[nodiscard]] Result<void> hold_text(std::size_t index, std::size_t bytes);
    [[nodiscard]] std::optional<std::string> last_text(const Part& part) const;
    [[nodiscard]] Rendering render(std::size_t index, WallTime at);
    void retire_if_constant(std::size_t index);
    [[nodiscard]] Step find_secrets(Gaps& gaps);
    [[nodiscard]] Step fill_part(std::size_t index, Gaps& gaps);
    [[nodiscard]] bool keep_once(Part& part);
    [[nodiscard]] Step place_first(Part& part, RenderedTemplate filled);
    [[nodiscard]] FilledOrNot filled_task() const;
    [[nodiscard]] Progress wait_for(const Gaps& gaps, const std::function<void(std::string)>& tell);
    [[nodiscard]] bool is_due(Part& part, bool has_news);
    [[nodiscard]] bool fill_again(std::size_t index);
    [[nodiscard]] bool find_secrets_again();
    void find_again(std::size_t index);
    [[nodiscard]] std::optional<Clock::time_point> next_look() const;

    TemplateTask task_;
    lookups::LookupHub* hub_;
    std::uint64_t number_;
    std::shared_ptr<LastFilling> last_;
    std::vector<Part> parts_;
    std::optional<SecretValues> secrets_;
    std::map<std::string, std::string> secret_variables_;
    Gaps bridged_;  // lookups for which what the last start had stands in
    Clock::time_point next_message_;
    std::string message_;
    bool has_begun_{};
    std::atomic<bool> has_ended_{false};
};

}  // namespace drover::agent
