// Forwards bytes between two streams. A side gets credit only for bytes that the other side has
// accepted, so a slow reader slows the writer down and the proxy buffers little.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "io/runtime/strand.hpp"
#include "io/transport/transport.hpp"

namespace drover::io {

// Use this class only on its strand. Destroying the proxy resets the streams that have not ended.
class StreamProxy {
public:
    using Open = std::function<Stream(StreamHandlers)>;

    // Starts `incoming`, the near stream, and opens the stream to the target with `open`. `on_done`
    // is called once both have ended, and may destroy the proxy.
    [[nodiscard]] static std::shared_ptr<StreamProxy> start(const Strand& strand,
                                                            const Stream& incoming,
                                                            const Open& open,
                                                            std::function<void()> on_done);
    // Resets both streams.
    void cut(const std::string& reason);

private:
    struct Side {
        std::optional<Stream> stream;
        std::string unsent;  // what this side has sent, and the other has not accepted yet
    };

    void forward(Side& from, const Side& to);
    void from_near(const std::string& bytes);
    void from_far(const std::string& bytes);
    void near_has_room() { from_far({}); }
    void far_has_room() { from_near({}); }
    void near_ended(const std::optional<Error>& error);
    void far_ended(const std::optional<Error>& error);
    void finish();

    Side near_, far_;
    std::function<void()> on_done_;
};

}  // namespace drover::io
