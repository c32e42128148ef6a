// Repeats a blocking query, with backoff after failures. See watched_query.hpp.
#include "agent/dns/watched_query.hpp"

#include <algorithm>

#include "engine/base/backoff.hpp"

namespace drover::agent::dns {
namespace {

using std::chrono::milliseconds;

constexpr Duration blocking_time = std::chrono::minutes{5};
constexpr Duration first_retry_pause = milliseconds{100}, retry_pause_max = milliseconds{3200};

// Returns the minimum time between two queries. It limits the load from data that changes
// constantly, and grows with the size of the response.
Duration pause_between_answers(const schema::Response& response) {
    constexpr std::size_t bytes_per_millisecond = 200;
    return milliseconds{
        std::clamp<std::size_t>(response.ByteSizeLong() / bytes_per_millisecond, 50, 1000)};
}

}  // namespace

WatchedQuery::WatchedQuery(std::shared_ptr<io::Strand> loop, const Servers& servers,
                           schema::Request request, bool expects_failure,
                           std::function<void()> on_answer)
    : loop_{std::move(loop)},
      servers_{servers},
      request_{std::move(request)},
      on_answer_{std::move(on_answer)},
      failures_{expects_failure ? 1U : 0U} {
    ask(0);
}

WatchedQuery::~WatchedQuery() {
    loop_->cancel(timer_);
    if (ticket_) servers_.abandon(*ticket_);
}

void WatchedQuery::ask(std::uint64_t after_index) {
    schema::Request request = request_;
    request.mutable_query()->set_min_index(after_index);
    if (after_index != 0) request.mutable_query()->set_wait_ns(blocking_time.count());
    // A stale read is better than no data, but may be older than a cached response. So it is used
    // only while nothing is cached.
    if (!latest_ && is_failing()) request.set_consistency(schema::STALE);
    sent_at_ = io::Strand::Clock::now();
    ticket_ = servers_.ask(std::move(request), [loop = loop_, weak = std::weak_ptr{self_}](
                                                   const server::ResponsePtr& response) {
        loop->post([weak, response] {
            if (const auto self = weak.lock()) (*self)->take(response);
        });
    });
}

void WatchedQuery::take(server::ResponsePtr response) {
    ticket_.reset();
    // Ignore an empty response from a server that has applied nothing yet, which would deny every
    // name.
    const bool is_blank =
        !latest_ && is_failing() && !response->known_leader() && response->index() <= 1;
    if (response->has_failure() || is_blank) {
        const Duration pause = backoff_delay(first_retry_pause, retry_pause_max, ++failures_);
        // Restart from index 0, because a cluster that is restored from a snapshot may have lower
        // indexes.
        timer_ = loop_->after(pause, [this] { ask(0); });
        return;
    }
    failures_ = 0;
    latest_ = std::move(response);
    bytes_ = latest_->ByteSizeLong();
    timer_ = loop_->after(sent_at_ + pause_between_answers(*latest_) - io::Strand::Clock::now(),
                          [this] { ask(std::max<std::uint64_t>(latest_->index(), 1)); });
    on_answer_();
}

}  // namespace drover::agent::dns
