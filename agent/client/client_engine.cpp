#include "agent/client/client_engine.hpp"

namespace drover::agent {
namespace {

client::HoursAsked::Wish override_for(TaskRequest::ScheduleOverride hours) {
    using Wish = client::HoursAsked::Wish;
    if (hours == TaskRequest::ScheduleOverride::pause) return Wish::pause;
    return hours == TaskRequest::ScheduleOverride::run ? Wish::run : Wish::follow_schedule;
}

client::Input input_for(const TaskRequest& request, client::AskId ask) {
    switch (request.kind) {
        case TaskRequest::Kind::collect_node:
            return client::GarbageAsked{ask};
        case TaskRequest::Kind::abandon_cluster:
            return client::AbandonClusterAsked{ask};
        case TaskRequest::Kind::collect_allocation:
            return client::GarbageAsked{ask, request.allocation};
        case TaskRequest::Kind::change_hours:
            return client::HoursAsked{ask, request.allocation, request.task,
                                      override_for(request.hours)};
        case TaskRequest::Kind::restart:
            return client::RestartAsked{ask, request.allocation, request.task, request.all_tasks};
        default:
            return client::SignalAsked{ask, request.allocation, request.task, request.signal};
    }
}

}  // namespace

void ClientEngine::create(Recorded<client::Client> engine, Perform perform) {
    auto after_step = [this, perform = std::move(perform)](client::Client& stepped,
                                                           std::vector<client::Effect>& effects) {
        perform(stepped, effects);
        check_end_watches(stepped);
    };
    thread_ = std::make_shared<Thread>(std::move(engine), std::move(after_step));
}

void ClientEngine::start() {
    thread_->start();
    deliver(client::TimePassed{});
}

void ClientEngine::stop() {
    if (thread_) thread_->stop();
}

void ClientEngine::deliver(client::Input input) { thread_->deliver(std::move(input)); }

void ClientEngine::inspect(const std::function<void(const client::Client&)>& visitor) {
    thread_->visit(visitor);
}

std::function<void(client::Input)> ClientEngine::input_sink() {
    return [weak = std::weak_ptr{thread_}](client::Input input) {
        if (const auto engine = weak.lock()) engine->deliver(std::move(input));
    };
}

OnReply ClientEngine::on_engine_thread(OnReply then) {
    return [weak = std::weak_ptr{thread_}, then = std::move(then)](const ResponsePtr& response,
                                                                   const std::string& reason) {
        if (const auto engine = weak.lock())
            engine->visit([=](const client::Client&) { then(response, reason); });
    };
}

void ClientEngine::submit(std::function<client::Input(client::AskId)> input, OnDone on_done) {
    inspect([this, input = std::move(input), on_done = std::move(on_done)](const client::Client&) {
        const client::AskId ask{++last_request_};
        pending_.emplace(ask, on_done);
        deliver(input(ask));
    });
}

void ClientEngine::execute(const TaskRequest& request, OnDone on_done) {
    submit([request](client::AskId ask) { return input_for(request, ask); }, std::move(on_done));
}

void ClientEngine::answer(client::AskId ask, std::optional<Error> error) {
    if (const auto found = pending_.extract(ask)) found.mapped()(std::move(error));
}

HasEnded ClientEngine::watch_end(const Uuid& allocation, const std::string& task,
                                 std::function<void()> on_end) {
    const std::shared_ptr<EndWatch> watch{new EndWatch{allocation, task, std::move(on_end)}};
    inspect([this, weak = std::weak_ptr{watch}](const client::Client&) {
        end_watches_.push_back(weak);
        deliver(client::TimePassed{});  // the task may have ended already
    });
    return [watch] { return watch->has_ended.load(); };
}

void ClientEngine::check_end_watches(const client::Client& engine) {
    std::erase_if(end_watches_, [&](const auto& weak) {
        const auto one = weak.lock();
        if (!one) return true;
        one->has_ended = engine.has_task_ended(one->allocation, one->task);
        if (one->has_ended && one->on_end) one->on_end();
        return one->has_ended.load();
    });
}

}  // namespace drover::agent
