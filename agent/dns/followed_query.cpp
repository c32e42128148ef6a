// See followed_query.hpp.
#include "agent/dns/followed_query.hpp"

#include <algorithm>

namespace drover::agent::dns {
namespace {

using std::chrono::milliseconds;

constexpr Duration blocking_time = std::chrono::minutes{5};
constexpr int doublings_max = 5;
constexpr Duration first_retry_pause = milliseconds{100};

// What changes all the time is not fetched all the time, and the less often the larger it is.
Duration pause_between_answers(const schema::Response& response) {
    constexpr std::size_t bytes_per_millisecond = 200;
    return milliseconds{
        std::clamp<std::size_t>(response.ByteSizeLong() / bytes_per_millisecond, 50, 1000)};
}

}  // namespace

FollowedQuery::FollowedQuery(std::shared_ptr<SocketLoop> loop, const Servers& servers,
                             schema::Request request, bool expects_trouble,
                             std::function<void()> on_answer)
    : loop_{std::move(loop)},
      servers_{servers},
      request_{std::move(request)},
      on_answer_{std::move(on_answer)},
      failures_{expects_trouble ? 1 : 0} {
    ask(0);
}

FollowedQuery::~FollowedQuery() {
    loop_->cancel(timer_);
    if (asked_) servers_.abandon(*asked_);
}

void FollowedQuery::ask(std::uint64_t after_index) {
    schema::Request request = request_;
    request.mutable_query()->set_min_index(after_index);
    if (after_index != 0) request.mutable_query()->set_wait_ns(blocking_time.count());
    // A server without a leader knows more than nothing, but perhaps less than the cache.
    if (!latest_ && has_trouble()) request.set_consistency(schema::STALE);
    asked_at_ = SocketLoop::Clock::now();
    asked_ = servers_.ask(std::move(request), [loop = loop_, weak = std::weak_ptr{self_}](
                                                  const server::ResponsePtr& response) {
        loop->post([weak, response] {
            if (const auto self = weak.lock()) (*self)->take(response);
        });
    });
}

void FollowedQuery::take(server::ResponsePtr response) {
    asked_.reset();
    // A server that has applied nothing yet would deny every name.
    const bool is_blank =
        !latest_ && has_trouble() && !response->known_leader() && response->index() <= 1;
    if (response->has_failure() || is_blank) {
        const Duration pause = first_retry_pause * (1 << std::min(failures_, doublings_max));
        failures_ = std::min(failures_, doublings_max) + 1;
        // The cluster may come back with lower indexes, from a snapshot.
        timer_ = loop_->after(pause, [this] { ask(0); });
        return;
    }
    failures_ = 0;
    latest_ = std::move(response);
    timer_ = loop_->after(asked_at_ + pause_between_answers(*latest_) - SocketLoop::Clock::now(),
                          [this] { ask(std::max<std::uint64_t>(latest_->index(), 1)); });
    on_answer_();
}

}  // namespace drover::agent::dns
