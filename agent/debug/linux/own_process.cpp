// Reads the agent's own process data from /proc. See own_process.hpp.
#include "agent/debug/own_process.hpp"

#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "io/os/files/posix.hpp"
#include "io/os/processes/process.hpp"

namespace drover::agent {
namespace {

// Returns the first line of a thread's /proc file, or "" if the thread has exited.
std::string thread_line(const std::filesystem::path& thread, const char* file) {
    const std::string text = drivers::read_file((thread / file).string(), 4096).value_or("");
    return text.substr(0, text.find('\n'));
}

// Returns a connection's local address as ":port" or "unix://path". Returns "" for a listening
// socket or a non-socket.
std::string local_end_of(int descriptor) {
    sockaddr_storage address{};
    auto* const plain = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof address;
    if (::getpeername(descriptor, plain, &size) != 0) return {};
    address = {};
    size = sizeof address;
    if (::getsockname(descriptor, plain, &size) != 0) return {};
    if (address.ss_family == AF_UNIX)
        return "unix://" + std::string{reinterpret_cast<sockaddr_un*>(&address)->sun_path};
    if (address.ss_family == AF_INET6)
        return ":" + std::to_string(ntohs(reinterpret_cast<sockaddr_in6*>(&address)->sin6_port));
    if (address.ss_family != AF_INET) return {};
    return ":" + std::to_string(ntohs(reinterpret_cast<sockaddr_in*>(&address)->sin_port));
}

}  // namespace

OwnMemory own_memory() {
    OwnMemory memory;
    std::ifstream status{"/proc/self/status"};
    for (std::string line; std::getline(status, line);) {
        std::string key;
        std::uint64_t value = 0;
        std::istringstream{line} >> key >> value;
        if (key == "VmRSS:") memory.resident = value * 1024;
        if (key == "RssAnon:") memory.anonymous = value * 1024;
        if (key == "Threads:") memory.threads = value;
    }
    return memory;
}

std::map<int, OwnThread> own_threads() {
    std::map<int, OwnThread> threads;
    std::error_code error;
    for (std::filesystem::directory_iterator entry{"/proc/self/task", error}, end; entry != end;
         entry.increment(error)) {
        const std::filesystem::path& folder = entry->path();
        const auto stat = drivers::parse_stat(thread_line(folder, "stat"));
        if (!stat) continue;
        const std::string id = folder.filename().string();
        OwnThread thread{thread_line(folder, "comm") + " " + id, stat->state,
                         thread_line(folder, "wchan"), 0};
        if (thread.waits_in == "0") thread.waits_in.clear();
        std::istringstream{thread_line(folder, "schedstat")} >> thread.cpu_nanoseconds;
        threads.emplace(std::stoi(id), std::move(thread));
    }
    return threads;
}

std::map<std::string, std::int64_t> own_mappings() {
    std::map<std::string, std::int64_t> mappings;
    std::ifstream smaps{"/proc/self/smaps"};
    std::string name;
    for (std::string line; std::getline(smaps, line);) {
        std::istringstream words{line};
        std::string word;
        words >> word;
        if (!word.ends_with(':')) {
            // skip permissions, offset, device, inode
            words >> word >> word >> word >> word >> std::ws;
            if (!std::getline(words, name)) name = "[anonymous]";
        } else if (std::int64_t kib = 0; word == "Rss:" && words >> kib && kib > 0) {
            mappings[name] += kib * 1024;
        }
    }
    return mappings;
}

std::size_t own_connections_at(const std::vector<std::string>& addresses) {
    std::size_t count = 0;
    std::error_code error;
    for (std::filesystem::directory_iterator entry{"/proc/self/fd", error}, end; entry != end;
         entry.increment(error)) {
        const std::string local = local_end_of(std::stoi(entry->path().filename().string()));
        const auto is_there = [&local](const std::string& one) { return one.ends_with(local); };
        if (!local.empty() && std::ranges::any_of(addresses, is_there)) ++count;
    }
    return count;
}

}  // namespace drover::agent
