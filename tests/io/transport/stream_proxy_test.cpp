// Sends frames from a source through a StreamProxy to a FrameInbox, over real connections.
#include "io/transport/stream_proxy.hpp"

#include <google/protobuf/wrappers.pb.h>
#include <gtest/gtest.h>

#include <thread>

#include "io/transport/frame_inbox.hpp"
#include "tests/io/waiting.hpp"

namespace drover::io {
namespace {

using Piece = google::protobuf::BytesValue;

Piece numbered_piece(int number) {
    Piece piece;
    piece.set_value(std::to_string(number) + std::string(std::size_t{32} << 10, 'x'));
    return piece;
}

std::unique_ptr<Transport> stream_agent(std::function<void(const Stream&)> on_stream) {
    TransportOptions options;
    options.self.protocol_min = options.self.protocol_max = 1;
    options.listen = "127.0.0.1:0";
    TransportHandlers handlers;
    handlers.on_stream = [on_stream = std::move(on_stream)](const Peer&, const std::string&,
                                                            const Stream& one) { on_stream(one); };
    return *Transport::start(std::move(options), std::move(handlers));
}

class ProxiedStream : public testing::Test {
protected:
    ~ProxiedStream() override { strand.stop(); }

    void forward(const Stream& near) {
        const auto open = [this](StreamHandlers handlers) {
            return middle->open_stream(Address{source->address()}, "", std::move(handlers));
        };
        proxy = StreamProxy::start(strand, near, open, [this] { ends.add("proxy"); });
    }

    // Returns the source's end of the stream.
    Stream accept() {
        EXPECT_TRUE(accepted.wait_for_count(1));
        Stream stream = accepted.values().at(0);
        stream.start(
            {[](const std::string&) {}, [this](const auto&) { ends.add("source"); }, [] {}});
        return stream;
    }

    Collected<std::string> ends;
    Collected<Stream> accepted;
    Strand strand;
    std::shared_ptr<StreamProxy> proxy;
    const std::unique_ptr<Transport> source =
        stream_agent([this](const Stream& one) { accepted.add(one); });
    const std::unique_ptr<Transport> middle =
        stream_agent([this](const Stream& one) { strand.post([this, one] { forward(one); }); });
    const std::unique_ptr<Transport> reader = stream_agent({});
    const std::shared_ptr<FrameInbox<Piece>> inbox = std::make_shared<FrameInbox<Piece>>();
    const Stream reading = reader->open_stream(Address{middle->address()}, "", inbox->handlers());
};

TEST_F(ProxiedStream, delivers_more_than_all_buffers_hold_in_order_and_then_the_end) {
    constexpr int count = 400;
    const std::jthread writer{[stream = accept()](const std::stop_token& stop) {
        for (int sent = 0; sent < count && !stop.stop_requested();) {
            if (stream.write(delimited(numbered_piece(sent)))) ++sent;
        }
        stream.end();
    }};
    for (int i = 0; i < count; ++i) {
        const auto frame = inbox->wait({}).value().frame.value_or(DelimitedReader<Piece>::Frame{});
        ASSERT_TRUE(frame.message.value() == numbered_piece(i).value()) << i;
        reading.consumed(frame.size);
    }
    const auto last = inbox->wait({}).value();
    EXPECT_TRUE(last.has_ended);
    EXPECT_FALSE(last.error);
    EXPECT_TRUE(ends.wait_for_count(1));
}

TEST_F(ProxiedStream, passes_on_the_reason_of_a_reset) {
    accept().reset("the disk is gone");
    const Error error = inbox->wait({}).value().error.value_or(Error{});
    EXPECT_TRUE(error.message.contains("the disk is gone")) << error.message;
}

TEST_F(ProxiedStream, ends_at_the_source_when_the_reader_leaves) {
    const Stream stream = accept();
    reading.reset("enough");
    EXPECT_TRUE(ends.wait_for_count(2));
}

TEST(FrameInbox, reports_the_end_only_after_the_last_frame_and_stops_waiting_when_cancelled) {
    const auto inbox = std::make_shared<FrameInbox<Piece>>();
    const std::stop_source cancellation;
    cancellation.request_stop();
    EXPECT_FALSE(inbox->wait(cancellation.get_token()).value().has_ended);
    inbox->handlers().on_data(delimited(Piece{}));
    inbox->handlers().on_end({});
    const auto first = inbox->take().value();
    EXPECT_TRUE(first.frame && !first.has_ended);
    EXPECT_TRUE(inbox->take().value().has_ended);
}

}  // namespace
}  // namespace drover::io
