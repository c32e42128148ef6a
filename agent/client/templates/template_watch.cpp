#include "agent/client/templates/template_watch.hpp"

#include <mutex>
#include <utility>

#include "agent/client/templates/task_renderer.hpp"
#include "agent/log/rate_limited.hpp"
#include "engine/templates/watch.hpp"
#include "io/runtime/buffer_bytes.hpp"
#include "io/runtime/clock.hpp"
#include "io/runtime/elastic_pool.hpp"
#include "io/runtime/strand.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t template_workers = 2;
// Each rendering may use its whole memory budget, so only a few run concurrently, and one job gets
// at most half of them. The urgent lane only completes starts that were cancelled.
constexpr ElasticPool::Limits template_worker_limits{{{1, 1}, {4, 2}, {0, 0}}};
constexpr Duration template_worker_timeout = std::chrono::milliseconds{200};

}  // namespace

class TemplateWatch::Host : public std::enable_shared_from_this<Host> {
public:
    explicit Host(OnChange act) : act_{std::move(act)} {}

    void add(TemplateTask task, Start start);
    void follow(const client::TaskKey& key);
    void forget(const client::TaskKey& key);
    void remove_allocation(const std::string& allocation);
    void stop();

private:
    struct Task {
        Task(TemplateTask task, std::shared_ptr<LastRender> last)
            : key{task.key},
              job{task.origin.namespace_ + "/" +
                  task.origin.job.substr(0, task.origin.job.find('/'))},
              renderer{std::move(task), std::move(last)} {}

        const client::TaskKey key;
        const std::string job;  // for a child job, the id of its parent
        TaskRenderer renderer;
        Start start;  // guarded by mutex_; empty once on_rendered is due
        std::optional<std::stop_callback<std::function<void()>>> on_given_up;
    };
    using TaskPtr = std::shared_ptr<Task>;

    // Changes the engine under the lock, and leaves its effects to the strand.
    template <class Change>
    void update(Change change) {
        const std::lock_guard lock{mutex_};
        if (is_stopping_) return;
        change(io::now());
        watch_.step(io::now(), effects_);
        if (!std::exchange(is_run_planned_, true)) strand_.post([this] { run(); });
    }
    [[nodiscard]] TaskPtr find(templates::TaskId id);
    [[nodiscard]] Start take_start(Task& task);
    void give_up(templates::TaskId id);
    void run();
    void carry_out(const templates::Fetch& fetch);
    void carry_out(const templates::CancelFetch& cancel);
    void carry_out(const templates::Work& work);
    void carry_out(const templates::Rendered& rendered);
    void carry_out(const templates::Released& released);
    void carry_out(const templates::Missing& missing);
    void carry_out(const client::TaskFilesChanged& change) { act_(change); }
    void carry_out(const Report& report) { warnings_.warn(report.text); }

    const OnChange act_;
    RateLimitedLog warnings_{"client.template"};
    std::mutex mutex_;  // guards the members below; never held while a Task is destroyed
    templates::Watch watch_;
    io::BufferBytes<io::Buffer::template_data> cached_bytes_;
    templates::Effects effects_;
    std::map<templates::TaskId, TaskPtr> tasks_;
    std::map<client::TaskKey, templates::TaskId> ids_;
    std::map<templates::FetchId, std::stop_source> fetches_;
    std::map<std::string, std::map<std::string, std::shared_ptr<LastRender>>> last_;
    // The total size of the texts in `last_`. The counter is shared, because a LastRender may
    // outlive its entry there.
    const std::shared_ptr<std::atomic<std::size_t>> held_bytes_ =
        std::make_shared<std::atomic<std::size_t>>(0);
    bool is_stopping_{};
    bool is_run_planned_{};
    io::Strand::Timer wake_up_{};
    // A slow template does not delay the others.
    ElasticPool workers_{template_workers, template_worker_timeout, template_worker_limits};
    io::Strand strand_;
};

void TemplateWatch::Host::add(TemplateTask task, Start start) {
    forget(task.key);
    const std::stop_token given_up = start.given_up;
    TaskPtr added;
    templates::TaskId id = 0;
    update([&](Instant now) {
        auto& last = last_[task.key.allocation.text()][task.key.task];
        if (!last) last = std::make_shared<LastRender>(held_bytes_);
        added = std::make_shared<Task>(std::move(task), last);
        id = watch_.add(now, added->renderer.spec(!start.on_rendered));
        added->start = std::move(start);
        tasks_.emplace(id, added);
        ids_[added->key] = id;
    });
    if (added) added->on_given_up.emplace(given_up, [this, id] { give_up(id); });
}

TemplateWatch::Host::TaskPtr TemplateWatch::Host::find(templates::TaskId id) {
    const std::lock_guard lock{mutex_};
    const auto found = tasks_.find(id);
    return found == tasks_.end() ? nullptr : found->second;
}

TemplateWatch::Start TemplateWatch::Host::take_start(Task& task) {
    const std::lock_guard lock{mutex_};
    return std::exchange(task.start, {});
}

void TemplateWatch::Host::give_up(templates::TaskId id) {
    update([&](Instant now) {
        const auto found = tasks_.find(id);
        if (found == tasks_.end() || !found->second->start.on_rendered) return;
        found->second->renderer.end();
        watch_.forget(now, id, effects_);
        effects_.emplace_back(
            templates::Rendered{id, SetupFailure{"the start was given up", true}});
        effects_.emplace_back(templates::Released{id});
    });
}

void TemplateWatch::Host::follow(const client::TaskKey& key) {
    update([&](Instant now) {
        if (const auto id = ids_.find(key); id != ids_.end()) watch_.follow(now, id->second);
    });
}

void TemplateWatch::Host::forget(const client::TaskKey& key) {
    TaskPtr task;
    update([&](Instant now) {
        const auto id = ids_.extract(key);
        if (id.empty()) return;
        task = std::move(tasks_.extract(id.mapped()).mapped());
        task->renderer.end();
        watch_.forget(now, id.mapped(), effects_);
    });
}

void TemplateWatch::Host::remove_allocation(const std::string& allocation) {
    const std::lock_guard lock{mutex_};
    last_.erase(allocation);
}

void TemplateWatch::Host::stop() {
    std::map<templates::TaskId, TaskPtr> tasks;
    {
        const std::lock_guard lock{mutex_};
        is_stopping_ = true;
        tasks.swap(tasks_);
    }
    for (const auto& [id, task] : tasks) task->renderer.end();
    strand_.stop();
    workers_.stop();
    for (auto& [id, cancellation] : std::exchange(fetches_, {})) cancellation.request_stop();
}

void TemplateWatch::Host::run() {
    templates::Effects effects;
    {
        const std::lock_guard lock{mutex_};
        if (is_stopping_) return;
        is_run_planned_ = false;
        watch_.step(io::now(), effects_);
        effects.swap(effects_);
        cached_bytes_ = watch_.cached_bytes();
        strand_.cancel(wake_up_);
        if (const auto deadline = watch_.next_deadline())
            wake_up_ = strand_.after(*deadline - io::now(), [this] { run(); });
    }
    for (const auto& effect : effects)
        std::visit([this](const auto& one) { carry_out(one); }, effect);
}

void TemplateWatch::Host::carry_out(const templates::Fetch& fetch) {
    std::stop_token cancelled;
    update([&](Instant) { cancelled = fetches_[fetch.id].get_token(); });
    if (!cancelled.stop_possible()) return;
    auto done = [weak = weak_from_this(), id = fetch.id](Result<lookups::Fetched> outcome) {
        const auto host = weak.lock();
        if (!host) return;
        host->update([&](Instant now) {
            host->fetches_.erase(id);
            host->watch_.fetched(now, id, std::move(outcome), host->effects_);
        });
    };
    (*std::static_pointer_cast<const lookups::Fetch>(fetch.source))(fetch.after, cancelled,
                                                                    std::move(done));
}

void TemplateWatch::Host::carry_out(const templates::CancelFetch& cancel) {
    decltype(fetches_)::node_type fetch;
    update([&](Instant) { fetch = fetches_.extract(cancel.id); });
    if (fetch) fetch.mapped().request_stop();
}

void TemplateWatch::Host::carry_out(const templates::Work& work) {
    const templates::TaskId id = work.holder.task;
    const TaskPtr task = find(id);
    if (!task) return;
    const lookups::Subscribe subscribe = [this, id](lookups::Lookup lookup) {
        templates::Lookup shared{std::move(lookup.key), std::move(lookup.name), lookup.retry,
                                 std::make_shared<const lookups::Fetch>(std::move(lookup.fetch))};
        templates::LookupState state;
        update(
            [&](Instant now) { state = watch_.subscribe(now, id, std::move(shared), effects_); });
        return state.value;
    };
    workers_.deliver(ElasticPool::Lane::general, task->job, [this, id, task, work, subscribe] {
        const templates::WorkDone done = task->renderer.work(work, subscribe);
        update([&](Instant now) { watch_.work_done(now, id, done, effects_); });
    });
}

// A start that was given up ends only after its rendering, which may still write into its
// directory.
void TemplateWatch::Host::carry_out(const templates::Rendered& rendered) {
    const TaskPtr task = find(rendered.task);
    auto then = task ? take_start(*task).on_rendered : nullptr;
    if (!then) return;
    const auto lane =
        task->renderer.has_ended() ? ElasticPool::Lane::urgent : ElasticPool::Lane::general;
    workers_.deliver(lane, task->job, [task, then = std::move(then), failure = rendered.failure] {
        task->renderer.wait_until_idle();
        then(failure ? tl::unexpected{*failure} : task->renderer.rendered_task());
    });
}

void TemplateWatch::Host::carry_out(const templates::Released& released) {
    TaskPtr task;
    update([&](Instant) {
        auto found = tasks_.extract(released.task);
        if (found.empty()) return;
        task = std::move(found.mapped());
        ids_.erase(task->key);
    });
}

void TemplateWatch::Host::carry_out(const templates::Missing& missing) {
    std::function<void(std::string)> on_missing;
    update([&](Instant) {
        if (const auto task = tasks_.find(missing.task); task != tasks_.end())
            on_missing = task->second->start.on_missing;
    });
    if (on_missing) on_missing(missing.text);
}

TemplateWatch::TemplateWatch(OnChange act) : host_{std::make_shared<Host>(std::move(act))} {}
TemplateWatch::~TemplateWatch() { stop(); }

void TemplateWatch::render(TemplateTask task, Start start) {
    host_->add(std::move(task), std::move(start));
}
void TemplateWatch::recover_templates(TemplateTask task) { host_->add(std::move(task), {}); }
void TemplateWatch::follow(const client::TaskKey& key) { host_->follow(key); }
void TemplateWatch::forget(const client::TaskKey& key) { host_->forget(key); }
void TemplateWatch::remove_allocation(const std::string& allocation) {
    host_->remove_allocation(allocation);
}
void TemplateWatch::stop() { host_->stop(); }

}  // namespace drover::agent
