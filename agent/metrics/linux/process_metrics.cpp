// Reads the process_* metrics from /proc. See process_metrics.hpp.
#include "agent/metrics/process_metrics.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <sstream>
#include <vector>

namespace drover::agent::metrics {
namespace {

std::vector<std::string> words_in_line(const std::string& line) {
    std::istringstream in{line};
    return {std::istream_iterator<std::string>{in}, std::istream_iterator<std::string>{}};
}

std::optional<double> boot_time_seconds() {
    std::ifstream stat{"/proc/stat"};
    for (std::string line; std::getline(stat, line);) {
        if (line.starts_with("btime ")) return std::stod(line.substr(6));
    }
    return std::nullopt;
}

void add_times_and_memory(std::string& text) {
    std::ifstream file{"/proc/self/stat"};
    const std::string line{std::istreambuf_iterator<char>{file}, {}};
    // proc(5) numbers the fields from 1. Field 2 is the process name, which may contain spaces.
    const std::vector<std::string> words = words_in_line(line.substr(line.rfind(')') + 1));
    if (words.size() < 22) return;
    const auto field = [&words](std::size_t number) { return std::stoull(words[number - 3]); };
    const auto seconds = [](unsigned long long ticks) {
        return static_cast<double>(ticks) / static_cast<double>(::sysconf(_SC_CLK_TCK));
    };
    const auto page_bytes = static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
    add_process_metric(text, "cpu_seconds_total", std::to_string(seconds(field(14) + field(15))));
    if (const auto boot = boot_time_seconds())
        add_process_metric(text, "start_time_seconds", std::to_string(*boot + seconds(field(22))));
    add_process_metric(text, "virtual_memory_bytes", std::to_string(field(23)));
    add_process_metric(text, "resident_memory_bytes", std::to_string(field(24) * page_bytes));
}

void add_files_and_limits(std::string& text) {
    std::error_code error;
    std::size_t files = 0;
    for (std::filesystem::directory_iterator entry{"/proc/self/fd", error}, end; entry != end;
         entry.increment(error))
        ++files;
    if (!error) add_process_metric(text, "open_fds", std::to_string(files));
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) == 0)
        add_process_metric(text, "max_fds", std::to_string(limit.rlim_cur));
    if (::getrlimit(RLIMIT_AS, &limit) == 0)
        add_process_metric(text, "virtual_memory_max_bytes", std::to_string(limit.rlim_cur));
}

// The kernel counts these bytes for the whole network namespace, not for the process.
void add_network_bytes(std::string& text) {
    std::ifstream file{"/proc/self/net/netstat"};
    for (std::string head, row; std::getline(file, head) && std::getline(file, row);) {
        if (!head.starts_with("IpExt:")) continue;
        const std::vector<std::string> names = words_in_line(head);
        const std::vector<std::string> values = words_in_line(row);
        for (std::size_t i = 0; i < names.size() && i < values.size(); ++i) {
            if (names[i] == "InOctets")
                add_process_metric(text, "network_receive_bytes_total", values[i]);
            if (names[i] == "OutOctets")
                add_process_metric(text, "network_transmit_bytes_total", values[i]);
        }
    }
}

}  // namespace

std::string process_metrics_text() {
    std::string text;
    add_times_and_memory(text);
    add_files_and_limits(text);
    add_network_bytes(text);
    return text;
}

}  // namespace drover::agent::metrics
