#include "io/os/processes/signals.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

namespace drover::drivers {
namespace {

struct Named {
    std::string_view name;
    int number;
};

constexpr std::array<Named, 31> signals{{
    {"SIGHUP", 1},     {"SIGINT", 2},   {"SIGQUIT", 3},   {"SIGILL", 4},   {"SIGTRAP", 5},
    {"SIGABRT", 6},    {"SIGBUS", 7},   {"SIGFPE", 8},    {"SIGKILL", 9},  {"SIGUSR1", 10},
    {"SIGSEGV", 11},   {"SIGUSR2", 12}, {"SIGPIPE", 13},  {"SIGALRM", 14}, {"SIGTERM", 15},
    {"SIGSTKFLT", 16}, {"SIGCHLD", 17}, {"SIGCONT", 18},  {"SIGSTOP", 19}, {"SIGTSTP", 20},
    {"SIGTTIN", 21},   {"SIGTTOU", 22}, {"SIGURG", 23},   {"SIGXCPU", 24}, {"SIGXFSZ", 25},
    {"SIGVTALRM", 26}, {"SIGPROF", 27}, {"SIGWINCH", 28}, {"SIGIO", 29},   {"SIGPWR", 30},
    {"SIGSYS", 31},
}};
constexpr int first_real_time = 34;

// "RTMIN", "RTMIN+3", "RTMAX-1", "RTMAX"; 0 for other names.
int real_time_signal(std::string_view name) {
    if (name.starts_with("SIG")) name.remove_prefix(3);
    const bool from_min = name.starts_with("RTMIN");
    if (!from_min && !name.starts_with("RTMAX")) return 0;
    name.remove_prefix(5);
    int offset = 0;
    if (!name.empty()) {
        const char* const end = name.data() + name.size();
        const auto parsed = std::from_chars(name.data() + 1, end, offset);
        const bool is_number = parsed.ec == std::errc{} && parsed.ptr == end;
        if (name.front() != (from_min ? '+' : '-') || !is_number) return 0;
    }
    if (offset < 0 || offset > last_signal - first_real_time) return 0;
    return from_min ? first_real_time + offset : last_signal - offset;
}

}  // namespace

Result<int> parse_signal(std::string_view name) {
    int number = 0;
    const auto parsed = std::from_chars(name.data(), name.data() + name.size(), number);
    if (parsed.ec == std::errc{} && parsed.ptr == name.data() + name.size()) {
        if (number > 0 && number <= last_signal) return number;
    }
    std::string upper;
    for (const char letter : name) {
        upper += letter >= 'a' && letter <= 'z' ? static_cast<char>(letter - 'a' + 'A') : letter;
    }
    for (const auto& signal : signals) {
        if (upper == signal.name || upper == signal.name.substr(3)) return signal.number;
    }
    if (const int real_time = real_time_signal(upper); real_time != 0) return real_time;
    return fail(Errc::invalid_argument, "unknown signal \"" + std::string{name} +
                                            "\"; use a name such as SIGTERM or a number");
}

int stop_signal(std::string_view name, int otherwise) {
    return parse_signal(name).value_or(otherwise);
}

std::string signal_name(int number) {
    for (const auto& signal : signals) {
        if (signal.number == number) return std::string{signal.name};
    }
    return "signal " + std::to_string(number);
}

std::string signal_list() {
    std::vector<std::string_view> names;
    for (const auto& signal : signals) names.push_back(signal.name);
    std::sort(names.begin(), names.end());
    std::string list;
    for (const auto name : names) {
        if (!list.empty()) list += ',';
        list += name;
    }
    return list;
}

}  // namespace drover::drivers
