#include "engine/client/node/feature_level_watch.hpp"

#include "engine/client/instants.hpp"
#include "engine/state/features.hpp"

namespace drover::client {
namespace {

constexpr Duration level_query_timeout = std::chrono::seconds{30};
constexpr Duration interval = std::chrono::minutes{5};

}  // namespace

void FeatureLevelWatch::advance(Post& post, Turn& turn) {
    if (jobs_apart_ || asked_ || (again_at_ && turn.now < *again_at_)) return;
    schema::Request request;
    request.mutable_query()->mutable_upgrade_status();
    again_at_ = after(turn.now, interval);
    asked_ = post.send(std::move(request), level_query_timeout, turn);
}

bool FeatureLevelWatch::on(const ResponseReceived& event, Turn& turn) {
    if (asked_ != event.ticket) return false;
    asked_.reset();
    jobs_apart_ = event.response->upgrade_status().level() >= state::jobs_apart_level;
    // Retry soon if the server could not answer.
    if (event.response->has_failure()) again_at_ = after(turn.now, turn.config.registration_retry);
    return true;
}

}  // namespace drover::client
