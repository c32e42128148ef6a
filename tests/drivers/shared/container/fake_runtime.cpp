#include "tests/drivers/shared/container/fake_runtime.hpp"

#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>

#include "drivers/shared/container/runtime/runtime_api.hpp"
#include "engine/base/percent_encoding.hpp"

namespace drover::drivers {

void FakeRuntime::Reply::begin(int status) {
    begun_ = true;
    send("HTTP/1.1 " + std::to_string(status) + " So\r\nConnection: close\r\n\r\n");
}

bool FakeRuntime::Reply::send(std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t sent = ::send(connection_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
        if (sent <= 0) return false;
        bytes.remove_prefix(static_cast<std::size_t>(sent));
    }
    return true;
}

void FakeRuntime::Reply::end(int status, const std::string& body) {
    if (!begun_) begin(status);
    send(body);
}

void FakeRuntime::start() {
    sockaddr_un address{};
    address.sun_family = AF_UNIX;
    std::copy(socket_.begin(), socket_.end(), address.sun_path);
    ::unlink(socket_.c_str());
    listener_ = UniqueFd{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    (void)!::bind(listener_.get(), reinterpret_cast<sockaddr*>(&address), sizeof address);
    ::listen(listener_.get(), 64);
    stopping_ = false;
    acceptor_ = std::thread{[this] { accept(); }};
}

void FakeRuntime::stop() {
    {
        const std::lock_guard lock{mutex_};
        stopping_ = true;
        for (const int connection : connections_) ::shutdown(connection, SHUT_RDWR);
    }
    changed_.notify_all();
    ::shutdown(listener_.get(), SHUT_RDWR);
    if (acceptor_.joinable()) acceptor_.join();
    for (auto& thread : threads_) thread.join();
    threads_.clear();
    listener_.reset();
    ::unlink(socket_.c_str());
}

void FakeRuntime::accept() {
    while (true) {
        const int connection = ::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC);
        const std::lock_guard lock{mutex_};
        if (connection >= 0 && stopping_) ::close(connection);
        if (connection < 0 || stopping_) return;
        connections_.push_back(connection);
        threads_.emplace_back([this, connection] { serve(connection); });
    }
}

void FakeRuntime::serve(int connection) {
    std::string bytes;
    std::array<char, 4096> part;
    const auto receive = [&] {
        const ssize_t got = ::recv(connection, part.data(), part.size(), 0);
        if (got > 0) bytes.append(part.data(), static_cast<std::size_t>(got));
        return got > 0;
    };
    while (!bytes.contains("\r\n\r\n") && receive()) {
    }
    const auto head_end = std::min(bytes.find("\r\n\r\n"), bytes.size());
    Request request;
    request.head = bytes.substr(0, head_end);
    if (const auto at = request.head.find("Content-Length: "); at != std::string::npos) {
        const auto size = static_cast<std::size_t>(std::atoll(request.head.c_str() + at + 16));
        while (bytes.size() < head_end + 4 + size && receive()) {
        }
    }
    if (head_end < bytes.size()) {
        request.body = bytes.substr(head_end + 4);
        request.method = request.head.substr(0, request.head.find(' '));
        const auto from = request.method.size() + 1;
        std::string target = request.head.substr(from, request.head.find(' ', from) - from);
        if (target.starts_with("/v1.")) {
            request.version = target.substr(2, target.find('/', 1) - 2);
            target.erase(0, request.version.size() + 2);
        }
        request.path = target.substr(0, target.find('?'));
        if (request.path != target) request.query = target.substr(request.path.size() + 1);
        {
            const std::lock_guard lock{mutex_};
            requests_.push_back(request.method + " " + target);
        }
        Reply reply{connection};
        if (!on_request || !on_request(request, reply)) answer(request, reply);
    }
    const std::lock_guard lock{mutex_};
    connections_.remove(connection);
    ::close(connection);
}

void FakeRuntime::answer(const Request& request, Reply& reply) {
    if (request.path == "/version") {
        reply.end(200, R"({"Version":"1.2.3","ApiVersion":"1.41","Os":"linux"})");
    } else if (request.path == "/info") {
        reply.end(200, R"({"Runtimes":{"runc":{}}})");
    } else if (request.path == "/images/create") {
        if (on_pull) return on_pull(request, reply);
        reply.end(404, R"({"message":"manifest unknown"})");
    } else if (request.path.starts_with("/images/")) {
        const std::lock_guard lock{mutex_};
        const std::string name = request.path.substr(8, request.path.rfind('/') - 8);
        const auto found = std::find_if(images.begin(), images.end(), [&](const auto& image) {
            return percent_encoded(image.first) == name;
        });
        if (found == images.end())
            reply.end(404, R"({"message":"No such image"})");
        else
            reply.end(200, found->second);
    } else {
        answer_container(request, reply);
    }
}

FakeRuntime::Container* FakeRuntime::find(const std::string& name) {
    for (auto& [id, container] : containers_) {
        if (id == name || container.name == name) return &container;
    }
    return nullptr;
}

void FakeRuntime::answer_container(const Request& request, Reply& reply) {
    std::unique_lock lock{mutex_};
    if (request.path == "/containers/create") {
        const std::string wanted = request.query.empty() ? "" : request.query.substr(5);
        if (!wanted.empty() && find(wanted) != nullptr)
            return reply.end(409, R"({"message":"the container name is already in use"})");
        const std::string id = "id" + std::to_string(++made_);
        Container& container = containers_[id];
        container.id = id;
        container.name = wanted;
        container.order = *parse_json(request.body);
        return reply.end(201, R"({"Id":")" + id + R"("})");
    }
    const std::string rest = request.path.substr(std::min(request.path.size(), std::size_t{12}));
    const std::string name = rest.substr(0, rest.find('/'));
    const std::string order = rest.substr(name.size());
    Container* const found = find(name);
    if (found == nullptr) return reply.end(404, R"({"message":"No such container"})");
    if (order == "/json") return reply.end(200, describe(*found));
    if (order == "/logs") return show_output(name, request, reply);
    if (order == "/start") {
        found->status = "running";
        return reply.end(204, "");
    }
    if (order == "/kill") {
        if (found->status != "running") return reply.end(409, R"({"message":"is not running"})");
        found->signals += request.query.substr(7) + " ";
        if (request.query.ends_with("SIGKILL")) {
            found->status = "exited";
            found->exit_code = 137;
        }
    }
    if (order == "/wait") {
        changed_.wait(lock, [&] { return has_ended(name); });
        if (stopping_) return;
    }
    if (request.method == "DELETE") containers_.erase(std::string{found->id});
    changed_.notify_all();
    reply.end(200, "{}");
}

bool FakeRuntime::has_ended(const std::string& name) {
    const Container* container = find(name);
    return stopping_ || container == nullptr || container->status == "exited";
}

void FakeRuntime::show_output(const std::string& name, const Request& request, Reply& reply) {
    const bool follow = request.query.contains("follow=1");
    const std::string since = request.query.substr(request.query.find("since=") + 6);
    const std::int64_t begin = std::atoll(since.c_str()) * 1'000'000'000;
    reply.begin(200);
    const std::size_t lines = find(name)->output.size();
    const bool is_tail = request.query.contains("tail=1000") && lines > 1000;
    for (std::size_t next = is_tail ? lines - 1000 : 0; const Container* container = find(name);
         ++next) {
        if (next == container->output.size()) {
            if (!follow) return;
            changed_.wait(mutex_,
                          [&] { return has_ended(name) || next < find(name)->output.size(); });
            if (find(name) == nullptr || next == find(name)->output.size()) return;
            container = find(name);
        }
        const Line& line = container->output[next];
        if (parse_time(line.time)->value() < begin) continue;
        const std::string message = line.time + " " + line.text;
        std::string frame{line.is_stderr ? '\2' : '\1', 0, 0, 0, 0, 0, 0, 0};
        frame[6] = static_cast<char>(message.size() >> 8U);
        frame[7] = static_cast<char>(message.size() & 255U);
        reply.send(frame + message);
    }
}

std::string FakeRuntime::describe(const Container& container) {
    const ConfigValue::Object state{{"Status", container.status},
                                    {"ExitCode", container.exit_code},
                                    {"OOMKilled", container.oom_killed},
                                    {"StartedAt", "2026-12-24T10:00:00Z"},
                                    {"FinishedAt", "2026-12-24T11:00:00.5Z"}};
    return to_json(
        ConfigValue::Object{{"Id", container.id}, {"State", state}, {"Config", container.order}});
}

void FakeRuntime::print(const std::string& name, Line line) {
    const std::lock_guard lock{mutex_};
    if (Container* found = find(name)) found->output.push_back(std::move(line));
    changed_.notify_all();
}

void FakeRuntime::end(const std::string& name, int exit_code, bool oom_killed) {
    const std::lock_guard lock{mutex_};
    if (Container* found = find(name)) {
        found->status = "exited";
        found->exit_code = exit_code;
        found->oom_killed = oom_killed;
    }
    changed_.notify_all();
}

void FakeRuntime::drop_output(const std::string& name) {
    const std::lock_guard lock{mutex_};
    if (Container* found = find(name)) found->output.clear();
}

void FakeRuntime::set_image(const std::string& name, std::string json) {
    const std::lock_guard lock{mutex_};
    images[name] = std::move(json);
}

void FakeRuntime::answer_with(const std::string& path, int status, const std::string& body) {
    on_request = [=](const Request& request, Reply& reply) {
        if (!request.path.ends_with(path)) return false;
        reply.end(status, body);
        return true;
    };
}

FakeRuntime::Container FakeRuntime::container(const std::string& name) {
    const std::lock_guard lock{mutex_};
    const Container* found = find(name);
    return found == nullptr ? Container{} : *found;
}

std::size_t FakeRuntime::container_count() {
    const std::lock_guard lock{mutex_};
    return containers_.size();
}

int FakeRuntime::count(const std::string& method, const std::string& path_part) {
    const std::lock_guard lock{mutex_};
    return static_cast<int>(
        std::count_if(requests_.begin(), requests_.end(), [&](const std::string& request) {
            return request.starts_with(method + " ") && request.contains(path_part);
        }));
}

}  // namespace drover::drivers
