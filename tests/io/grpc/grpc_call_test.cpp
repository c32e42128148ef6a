// Calls a socket that misbehaves. tests/e2e/plugins has the calls to a real gRPC server.
#include "io/grpc/grpc_call.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <filesystem>
#include <future>

#include "io/grpc/grpc_frames.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::io {
namespace {

class SilentServer : public testing::Test {
protected:
    void SetUp() override {
        sockaddr_un address{AF_UNIX, {}};
        path.copy(address.sun_path, sizeof address.sun_path - 1);
        ASSERT_EQ(::bind(listener, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
        ASSERT_EQ(::listen(listener, 1), 0);
    }
    void TearDown() override { ::close(listener); }

    TemporaryDirectory folder;
    std::string path = folder.path() / "socket";
    int listener = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
};

TEST_F(SilentServer, lets_a_call_end_at_its_deadline) {
    EXPECT_EQ(call_and_wait({path, "/a/b", "", std::chrono::milliseconds{20}}).status.code,
              GrpcCode::deadline_exceeded);
}

TEST_F(SilentServer, is_not_reached_through_a_link) {
    std::filesystem::create_symlink(path, path + ".link");
    EXPECT_EQ(call_and_wait({path + ".link", "/a/b", "", std::chrono::seconds{5}}).status.code,
              GrpcCode::unavailable);
}

TEST_F(SilentServer, that_speaks_another_protocol_is_unavailable) {
    auto reply = std::async(std::launch::async, [&] {
        return call_and_wait({path, "/a/b", "", std::chrono::seconds{30}});
    });
    const int connection = ::accept(listener, nullptr, nullptr);
    const std::string_view text = "HTTP/1.1 400 Bad Request\r\n\r\n";
    EXPECT_EQ(::write(connection, text.data(), text.size()), std::ssize(text));
    EXPECT_EQ(reply.get().status.code, GrpcCode::unavailable);
    ::close(connection);
}

TEST_F(SilentServer, blocks_a_sender_until_the_stream_is_closed) {
    GrpcCall call{{.socket = path, .method = "/a/b", .sends_more = true},
                  [](const auto&) {},
                  [](const auto&) {}};
    const auto sender = std::async(std::launch::async, [&] {
        for (int i = 0; i < 3; ++i) call.send(std::string(1 << 20, 'x'));
    });
    EXPECT_EQ(sender.wait_for(std::chrono::milliseconds{100}), std::future_status::timeout);
    call.close_send();
}

TEST(GrpcFrames, a_message_above_the_limit_is_refused_by_its_header) {
    std::vector<std::string> messages;
    const std::string largest(grpc_message_bytes_max, 'x');
    const GrpcStatus status = GrpcFrameReader{}.read(
        grpc_frame(largest) + grpc_frame(largest + 'x').substr(0, 5), messages);
    EXPECT_EQ(status.code, GrpcCode::resource_exhausted);
    EXPECT_TRUE(messages == std::vector{largest});
}

}  // namespace
}  // namespace drover::io
