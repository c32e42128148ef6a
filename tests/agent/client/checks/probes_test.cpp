// Runs probes against loopback servers that respond, hang, reset the connection or send endlessly.
#include <gtest/gtest.h>
#include <nghttp2/nghttp2.h>

#include <atomic>
#include <future>

#include "agent/client/checks/prober.hpp"
#include "io/http/http_server.hpp"
#include "tests/agent/support.hpp"
#include "tests/io/certificates.hpp"
#include "tests/io/raw_socket.hpp"

namespace drover::agent {
namespace {

using client::CheckTarget;
using client::ProbeResult;
using cluster::mentions;
using io::RawServer;
using Outcome = ProbeResult::Outcome;
using namespace std::chrono_literals;

std::string received(int socket) {
    std::string bytes(16'384, '\0');
    const ssize_t count = ::recv(socket, bytes.data(), bytes.size(), 0);
    return bytes.substr(0, static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
}
bool sent(int socket, std::string_view bytes) {
    return ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL) >= 0;
}
void hang(int socket) {
    while (!received(socket).empty()) {
    }
}
std::function<void(int)> answering(const std::string& bytes) {
    return [bytes](int socket) {
        if (!received(socket).empty()) sent(socket, bytes);
    };
}

// A gRPC health server. The empty service name and "up" are serving, "down" is not serving, and any
// other service is unknown.
void serve_grpc(int socket) {
    struct Call {
        std::string request, answer;
        static nghttp2_nv field(const char* name, const char* value) {
            const auto bytes = [](const char* text) {
                return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text));
            };
            return {bytes(name), bytes(value), std::strlen(name), std::strlen(value), 0};
        }
    } call;
    nghttp2_session_callbacks* callbacks = nullptr;
    ::nghttp2_session_callbacks_new(&callbacks);
    ::nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
        callbacks, [](nghttp2_session* session, std::uint8_t, std::int32_t stream,
                      const std::uint8_t* data, std::size_t size, void* own) {
            Call& one = *static_cast<Call*>(own);
            one.request.assign(reinterpret_cast<const char*>(data), size);
            const bool is_up = size == 5 || one.request == std::string{"\0\0\0\0\4\n\2up", 9};
            one.answer = std::string{"\0\0\0\0\2\x08", 6} + (is_up ? "\1" : "\2");
            const std::array head{Call::field(":status", "200"), Call::field("grpc-status", "5")};
            if (!is_up && !one.request.ends_with("down"))
                return ::nghttp2_submit_response(session, stream, head.data(), 2, nullptr);
            nghttp2_data_provider body{};
            body.read_callback = [](nghttp2_session* same, std::int32_t id, std::uint8_t* out,
                                    std::size_t, std::uint32_t* flags, nghttp2_data_source*,
                                    void* user_data) {
                *flags = NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
                const nghttp2_nv status = Call::field("grpc-status", "0");
                ::nghttp2_submit_trailer(same, id, &status, 1);
                return std::ranges::copy(static_cast<Call*>(user_data)->answer, out).out - out;
            };
            return ::nghttp2_submit_response(session, stream, head.data(), 1, &body);
        });
    nghttp2_session* session = nullptr;
    ::nghttp2_session_server_new(&session, callbacks, &call);
    ::nghttp2_submit_settings(session, 0, nullptr, 0);
    for (std::string in; !(in = received(socket)).empty();) {
        ::nghttp2_session_mem_recv(session, reinterpret_cast<std::uint8_t*>(in.data()), in.size());
        const std::uint8_t* out = nullptr;
        for (ssize_t size = 0; (size = ::nghttp2_session_mem_send(session, &out)) > 0;)
            sent(socket, {reinterpret_cast<const char*>(out), static_cast<std::size_t>(size)});
    }
    ::nghttp2_session_del(session);
    ::nghttp2_session_callbacks_del(callbacks);
}

CheckTarget target_of(const char* type, int port, const char* path = "/") {
    CheckTarget target;
    target.check.set_type(type);
    target.check.set_path(path);
    target.check.set_timeout(Duration{60s}.count());
    target.address = "127.0.0.1";
    target.port = port;
    return target;
}
CheckTarget with_short_timeout(CheckTarget target) {
    target.check.set_timeout(Duration{100ms}.count());
    return target;
}

// A fake exec session. The command is the exit code, and the command "hang" never exits.
struct FakeScript : drivers::ExecSession {
    explicit FakeScript(std::atomic<int>& count) : running{count} {}
    ~FakeScript() override { --running; }
    void write(std::string_view) override {}
    void close_input() override {}
    void resize(int, int) override {}
    std::atomic<int>& running;
};

class Probes : public testing::Test {
protected:
    std::future<ProbeResult> begin(const CheckTarget& target) {
        const auto promise = std::make_shared<std::promise<ProbeResult>>();
        prober_->run(std::make_shared<const CheckTarget>(target),
                     [promise](ProbeResult result) { promise->set_value(std::move(result)); });
        return promise->get_future();
    }
    ProbeResult probe(const CheckTarget& target) { return begin(target).get(); }

    std::atomic<int> scripts_{0};
    std::optional<Prober> prober_{[this](const Uuid&, const std::string&,
                                         const drivers::ExecCommand& command,
                                         const drivers::ExecReceiver& receiver)
                                      -> Result<std::unique_ptr<drivers::ExecSession>> {
        const std::string& program = command.arguments.at(0);
        if (program == "missing") return fail(Errc::not_found, "no such program");
        receiver.on_output(command.arguments.at(1), false);
        if (program != "hang") receiver.on_end(std::stoi(program));
        ++scripts_;
        return std::make_unique<FakeScript>(scripts_);
    }};
};

TEST_F(Probes, tcp_passes_if_the_connection_is_accepted) {
    const RawServer open{[](int) {}}, closed{{}};
    for (const char* address : {"127.0.0.1", "localhost"}) {
        CheckTarget target = target_of("tcp", open.port);
        target.address = address;
        EXPECT_EQ(probe(target).output, "nomad: tcp ok");
        target.port = closed.port;
        target.address = "127.0.0.1";
        EXPECT_EQ(probe(target).outcome, Outcome::refused);
        EXPECT_TRUE(probe(target).output.ends_with(": connect: connection refused"));
    }
}

TEST_F(Probes, reach_an_ipv6_address) {
    const RawServer server{answering("HTTP/1.0 200 OK\r\n\r\n"), "::1"};
    if (server.port == 0) GTEST_SKIP() << "this machine has no ::1";
    for (const char* type : {"tcp", "http"}) {
        CheckTarget target = target_of(type, server.port);
        target.address = "::1";
        EXPECT_EQ(probe(target).outcome, Outcome::passing) << type;
    }
}

TEST_F(Probes, http_result_follows_the_status_code) {
    for (const auto& [status, outcome, output] :
         {std::tuple{200, Outcome::passing, "nomad: http ok"},
          {202, Outcome::passing, "one two"},
          {300, Outcome::passing, "one two"},
          {429, Outcome::critical, "one two"},
          {503, Outcome::critical, "one two"}}) {
        const RawServer server{answering("HTTP/1.1 " + std::to_string(status) +
                                         " X\r\nTransfer-Encoding: chunked\r\n\r\n"
                                         "4\r\none \r\n3\r\ntwo\r\n0\r\n\r\n")};
        const ProbeResult result = probe(target_of("http", server.port));
        EXPECT_EQ(result.outcome, outcome) << status;
        EXPECT_EQ(result.status_code, status);
        EXPECT_EQ(result.output, output);
    }
}

TEST_F(Probes, http_sends_the_configured_request_and_rejects_injection) {
    const RawServer echo{
        [](int socket) { sent(socket, "HTTP/1.0 201 X\r\n\r\n" + received(socket)); }};
    CheckTarget target = target_of("http", echo.port, "a b\r\n?x=1");
    target.check.set_method("PUT");
    target.check.set_body("ping");
    auto& header = *target.check.add_header();
    header.set_key("Host");
    header.add_value("web.test");
    const std::string request = probe(target).output;
    EXPECT_TRUE(request.starts_with("PUT /a%20b%0D%0A?x=1 HTTP/1.1\r\nHost: web.test\r\n"))
        << request;
    EXPECT_TRUE(request.ends_with("\r\n\r\nping")) << request;
    header.set_value(0, "x\r\nSecret: y");
    EXPECT_EQ(probe(target).output, "header \"Host\" cannot be sent: write its value on one line");
    target.check.set_method("GET /other");
    EXPECT_TRUE(probe(target).output.starts_with("method "));
    target.address = "user@127.0.0.1";
    EXPECT_TRUE(probe(target).output.starts_with("address "));
}

TEST_F(Probes, http_follows_a_limited_number_of_redirects) {
    const RawServer server{[](int socket) {
        const std::string request = received(socket);
        const std::string next = request.starts_with("GET /loop") ? "/loop" : "/sick";
        sent(socket, request.starts_with("GET /sick")
                         ? "HTTP/1.0 500 X\r\n\r\n"
                         : "HTTP/1.0 302 X\r\nLocation: " + next + "\r\n\r\nmoved");
    }};
    EXPECT_EQ(probe(target_of("http", server.port)).status_code, 500);
    EXPECT_EQ(probe(target_of("http", server.port, "/loop")).outcome, Outcome::critical);
}

TEST_F(Probes, keep_three_kibibytes_of_an_endless_body) {
    const RawServer server{[](int socket) {
        sent(socket, "HTTP/1.0 500 X\r\n\r\nx");
        while (sent(socket, std::string(4096, '\xff'))) {
        }
    }};
    const ProbeResult result = probe(target_of("http", server.port));
    EXPECT_EQ(result.status_code, 500);
    EXPECT_EQ(result.output.size(), 3070U);  // cut at a character boundary
}

TEST_F(Probes, count_as_refused_only_if_no_response_byte_arrived) {
    const RawServer closed{{}}, closing{[](int) {}}, silent{hang},
        other{answering("+OK ready\r\n")};
    for (const char* type : {"http", "grpc"})
        EXPECT_EQ(probe(target_of(type, closed.port)).outcome, Outcome::refused) << type;
    EXPECT_EQ(probe(target_of("http", closing.port)).outcome, Outcome::refused);
    EXPECT_EQ(probe(target_of("http", other.port)).outcome, Outcome::critical);
    const ProbeResult late =
        probe(with_short_timeout(target_of("http", silent.port, "/?token=hush")));
    EXPECT_EQ(late.outcome, Outcome::critical);
    EXPECT_TRUE(mentions(late.output, "timeout") && !mentions(late.output, "hush")) << late.output;
}

TEST_F(Probes, https_verifies_the_certificate_unless_tls_skip_verify_is_set) {
    const io::TestAuthority authority;
    io::HttpServerOptions options;
    options.tls = authority.credentials("web.test");
    const auto server = io::HttpServer::start(options, [](const auto& request, const auto& asker) {
                            asker.respond({201, {}, *io::find_header(request.headers, "Host")});
                        }).value();
    CheckTarget target = target_of("http", std::stoi(server->address().substr(10)));
    target.check.set_protocol("https");
    target.check.set_tls_server_name("web.test");
    EXPECT_TRUE(mentions(probe(target).output, "certificate"));
    target.check.set_tls_skip_verify(true);
    EXPECT_EQ(probe(target).output, server->address());
}

TEST_F(Probes, grpc_passes_if_the_service_is_serving) {
    const RawServer server{serve_grpc};
    for (const auto& [service, outcome, part] : {std::tuple{"", Outcome::passing, "grpc ok"},
                                                 {"up", Outcome::passing, "grpc ok"},
                                                 {"down", Outcome::critical, "NOT_SERVING"},
                                                 {"other", Outcome::critical, "code 5"}}) {
        CheckTarget target = target_of("grpc", server.port);
        target.check.set_grpc_service(service);
        const ProbeResult result = probe(target);
        EXPECT_EQ(result.outcome, outcome) << service;
        EXPECT_TRUE(mentions(result.output, part)) << result.output;
    }
}

TEST_F(Probes, script_result_follows_the_exit_code_and_a_hung_script_is_killed) {
    CheckTarget target = target_of("script", 0);
    target.check.add_args("said");
    for (const auto& [command, outcome, output] :
         {std::tuple{"0", Outcome::passing, "said"},
          {"1", Outcome::warning, "said"},
          {"2", Outcome::critical, "said"},
          {"missing", Outcome::critical, "no such program"}}) {
        target.check.set_command(command);
        const ProbeResult result = probe(target);
        EXPECT_EQ(result.outcome, outcome) << command;
        EXPECT_EQ(result.output, output);
    }
    target.check.set_command("hang");
    EXPECT_TRUE(probe(with_short_timeout(target)).output.starts_with("the script timed out"));
    EXPECT_TRUE(cluster::eventually([&] { return scripts_ == 0; }));
    const auto unanswered = begin(target);
    EXPECT_TRUE(cluster::eventually([&] { return scripts_ == 1; }));
    prober_.reset();
    EXPECT_EQ(scripts_, 0);
}

TEST_F(Probes, a_hanging_target_does_not_delay_other_targets) {
    const RawServer silent{hang}, open{[](int) {}};
    std::vector<std::future<ProbeResult>> hanging(5000);
    for (auto& one : hanging) one = begin(target_of("http", silent.port));
    EXPECT_EQ(probe(target_of("tcp", open.port)).outcome, Outcome::passing);
    EXPECT_EQ(hanging.front().wait_for(0s), std::future_status::timeout);
    prober_.reset();
}

}  // namespace
}  // namespace drover::agent
