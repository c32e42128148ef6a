#include "io/transport/stream_proxy.hpp"

#include <utility>

#include "io/runtime/posted.hpp"

namespace drover::io {

std::shared_ptr<StreamProxy> StreamProxy::start(const Strand& strand, const Stream& incoming,
                                                const Open& open, std::function<void()> on_done) {
    auto proxy = std::make_shared<StreamProxy>();
    proxy->on_done_ = std::move(on_done);
    proxy->near_.stream = incoming;
    proxy->far_.stream = open({posted(strand, proxy, &StreamProxy::from_far),
                               posted(strand, proxy, &StreamProxy::far_ended),
                               posted(strand, proxy, &StreamProxy::far_has_room)});
    incoming.start({posted(strand, proxy, &StreamProxy::from_near),
                    posted(strand, proxy, &StreamProxy::near_ended),
                    posted(strand, proxy, &StreamProxy::near_has_room)});
    return proxy;
}

void StreamProxy::forward(Side& from, const Side& to) {
    if (from.unsent.empty() || !to.stream) return;
    const auto written = to.stream->write(from.unsent);
    if (!written && written.error().code == Errc::overloaded) return;
    if (from.stream) from.stream->consumed(from.unsent.size());
    from.unsent.clear();
}

void StreamProxy::from_near(const std::string& bytes) {
    near_.unsent += bytes;
    forward(near_, far_);
}

void StreamProxy::from_far(const std::string& bytes) {
    far_.unsent += bytes;
    forward(far_, near_);
    if (far_.stream || !far_.unsent.empty() || !near_.stream) return;
    near_.stream->end();
    finish();
}

void StreamProxy::near_ended(const std::optional<Error>& /*error*/) {
    if (far_.stream) far_.stream->reset("the reader has disconnected");
    finish();
}

// The near stream ends only after it has accepted everything.
void StreamProxy::far_ended(const std::optional<Error>& error) {
    far_.stream.reset();
    if (error) return cut(error->message);
    from_far({});
}

void StreamProxy::cut(const std::string& reason) {
    for (const Side* const side : {&near_, &far_}) {
        if (side->stream) side->stream->reset(reason);
    }
    finish();
}

void StreamProxy::finish() {
    near_ = far_ = {};
    if (on_done_) std::exchange(on_done_, nullptr)();
}

}  // namespace drover::io
