// HTTP to a container engine. One thread serves every request, so that hundreds
// of long ones, for the output and the end of each container, cost no thread of their own.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "drivers/shared/container/engine_address.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::drivers {

struct HttpRequest {
    std::string method = "GET";
    std::string path;  // with the query
    std::string body{};
    std::vector<std::string> headers{};  // "Name: value"
    int body_file = -1;                  // a descriptor whose content is sent in place of the body
    Duration timeout{};                  // none: it may take for ever
};

struct HttpReply {
    int status = 0;
    std::string body;  // empty where somebody received it piece by piece
};

class HttpLoop {
public:
    using OnData = std::function<void(std::string_view)>;
    // Any status is a reply; an error means that the engine did not answer.
    using OnEnd = std::function<void(Result<HttpReply>)>;
    using Task = std::function<void()>;

    explicit HttpLoop(EngineAddress address);
    ~HttpLoop();
    HttpLoop(const HttpLoop&) = delete;
    HttpLoop& operator=(const HttpLoop&) = delete;

    // Both functions are called on the loop's thread and must not block; `on_data` may be empty,
    // and gets the body of successes only. The number that is returned is for cancel().
    std::uint64_t start(HttpRequest request, OnData on_data, OnEnd on_end);
    // Soon nothing of the request is called any more.
    void cancel(std::uint64_t request);
    // Waits for the reply: from any thread but the loop's. The request ends when it is given up.
    [[nodiscard]] Result<HttpReply> call(HttpRequest request, const std::stop_token& given_up = {});
    // On the loop's thread, in order.
    void post(Task task);
    void after(Duration delay, Task task);

    // Drops what still runs: no function is called any more, and whoever waits in call() gets an
    // error. Not from the loop's thread.
    void stop();

    [[nodiscard]] const EngineAddress& address() const { return address_; }
    // The minor version of Docker's API that requests name; 0 until it is negotiated. The first
    // request negotiates it, and so does one that an upgraded engine refuses.
    [[nodiscard]] int api_version() const { return api_version_; }
    // "/v1.41"; empty without a version.
    [[nodiscard]] std::string path_prefix() const;

private:
    struct Transfer;
    using Clock = std::chrono::steady_clock;

    void run();
    void begin(std::uint64_t number, std::unique_ptr<Transfer> transfer);
    void send(std::uint64_t number, std::unique_ptr<Transfer> transfer);
    void negotiate(Duration timeout);
    void end(std::uint64_t number, int code);
    void take_ends();
    void take_tasks();
    [[nodiscard]] int wait_ms();

    EngineAddress address_;
    void* multi_;
    std::map<std::uint64_t, std::unique_ptr<Transfer>> transfers_;  // of the loop's thread
    std::map<std::uint64_t, std::unique_ptr<Transfer>> unsent_;     // they wait for the version
    bool is_negotiated_ = false;                                    // of the loop's thread
    std::atomic<int> api_version_{0};
    std::mutex mutex_;
    std::vector<Task> tasks_;
    std::multimap<Clock::time_point, Task> agenda_;
    std::uint64_t next_number_ = 1;
    bool stopping_ = false;
    std::thread thread_;
};

}  // namespace drover::drivers
