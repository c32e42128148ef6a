// A fake container runtime. It serves the Docker API calls that the drivers use on a Unix socket,
// runs no containers, and lets tests inject failures.
#pragma once

#include <condition_variable>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "drivers/shared/container/runtime/json.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {

class FakeRuntime {
public:
    struct Request {
        std::string method;
        std::string path;     // without the version prefix and the query
        std::string version;  // API version; empty if the request has none
        std::string query;
        std::string head;
        std::string body;
    };
    // Writes the response to one request: the status first, then the body.
    class Reply {
    public:
        explicit Reply(int connection) : connection_{connection} {}
        void begin(int status);
        bool send(std::string_view bytes);  // returns false if the client has disconnected
        void end(int status, const std::string& body);

    private:
        int connection_;
        bool begun_ = false;
    };
    struct Line {
        bool is_stderr = false;
        std::string time;  // RFC 3339 timestamp
        std::string text;
    };
    struct Container {
        std::string id;
        std::string name;
        ConfigValue order;
        std::string status = "created";
        std::string signals;
        int exit_code = 0;
        bool oom_killed = false;
        std::vector<Line> output;
    };

    explicit FakeRuntime(std::string socket) : socket_{std::move(socket)} { start(); }
    ~FakeRuntime() { stop(); }
    FakeRuntime(const FakeRuntime&) = delete;
    FakeRuntime& operator=(const FakeRuntime&) = delete;

    // Containers and images survive stop() and start(), as in a restarted runtime.
    void start();
    void stop();

    // Both functions wake the requests that are waiting on the container.
    void print(const std::string& name, Line line);
    void end(const std::string& name, int exit_code, bool oom_killed = false);
    // Simulates log rotation. Call this only while no log stream of the container is open.
    void drop_output(const std::string& name);
    void set_image(const std::string& name, std::string json);
    [[nodiscard]] Container container(const std::string& name);
    [[nodiscard]] std::size_t container_count();
    [[nodiscard]] int count(const std::string& method, const std::string& path_part);

    // Sets `on_request` to answer each request whose path ends in `path`.
    void answer_with(const std::string& path, int status, const std::string& body);

    // Set the following members before the driver sends requests.
    std::map<std::string, std::string> images;            // inspect JSON by image name
    std::function<void(const Request&, Reply&)> on_pull;  // if unset, pulls fail with 404
    // returns true if it handled the request
    std::function<bool(const Request&, Reply&)> on_request;

private:
    void accept();
    void serve(int connection);
    void answer(const Request& request, Reply& reply);
    void answer_container(const Request& request, Reply& reply);
    void show_output(const std::string& name, const Request& request, Reply& reply);
    [[nodiscard]] bool has_ended(const std::string& name);
    [[nodiscard]] Container* find(const std::string& name);
    [[nodiscard]] static std::string describe(const Container& container);

    const std::string socket_;
    std::mutex mutex_;
    std::condition_variable_any changed_;
    std::map<std::string, Container> containers_;  // by container ID
    std::vector<std::string> requests_;
    std::list<int> connections_;
    std::vector<std::thread> threads_;
    UniqueFd listener_;
    std::thread acceptor_;
    int made_ = 0;
    bool stopping_ = false;
};

}  // namespace drover::drivers
