// A container engine that is played: it speaks the few calls of Docker's API that drivers need, on
// a socket of its own, and runs nothing. Tests tell it what goes wrong.
#pragma once

#include <condition_variable>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "drivers/shared/container/json.hpp"
#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {

class PlayedEngine {
public:
    struct Request {
        std::string method;
        std::string path;     // without the version and the query
        std::string version;  // of the API; empty if the request names none
        std::string query;
        std::string head;
        std::string body;
    };
    // The connection of one request; what is sent after the status is the body.
    class Reply {
    public:
        explicit Reply(int connection) : connection_{connection} {}
        void begin(int status);
        bool send(std::string_view bytes);  // false once nobody listens
        void end(int status, const std::string& body);

    private:
        int connection_;
        bool begun_ = false;
    };
    struct Line {
        bool is_stderr = false;
        std::string time;  // as the engine writes it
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

    explicit PlayedEngine(std::string socket) : socket_{std::move(socket)} { start(); }
    ~PlayedEngine() { stop(); }
    PlayedEngine(const PlayedEngine&) = delete;
    PlayedEngine& operator=(const PlayedEngine&) = delete;

    // What it knows stays, as with an engine that is restarted.
    void start();
    void stop();

    // Both wake up whoever waits for a container.
    void print(const std::string& name, Line line);
    void end(const std::string& name, int exit_code, bool oom_killed = false);
    // As the engine's log rotation does, while no stream of the container is open.
    void drop_output(const std::string& name);
    void set_image(const std::string& name, std::string json);
    [[nodiscard]] Container container(const std::string& name);
    [[nodiscard]] std::size_t container_count();
    [[nodiscard]] int count(const std::string& method, const std::string& path_part);

    // Set before the driver asks.
    std::map<std::string, std::string> images;               // name to JSON
    std::function<void(const Request&, Reply&)> on_pull;     // none: there is no such image
    std::function<bool(const Request&, Reply&)> on_request;  // true: it has answered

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
    std::map<std::string, Container> containers_;  // by id
    std::vector<std::string> requests_;
    std::list<int> connections_;
    std::vector<std::thread> threads_;
    UniqueFd listener_;
    std::thread acceptor_;
    int made_ = 0;
    bool stopping_ = false;
};

}  // namespace drover::drivers
