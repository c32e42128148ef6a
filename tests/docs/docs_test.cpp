// Runs the commands on each page of the manual and checks their output.
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <memory>

#include "tests/docs/answer.hpp"
#include "tests/docs/machine.hpp"
#include "tests/docs/page.hpp"

namespace drover::docs {
namespace {

namespace fs = std::filesystem;
namespace hosts = agent::hosts;
using Clock = std::chrono::steady_clock;
using std::chrono::seconds;

constexpr seconds command_timeout{600};  // per command; upgrade proofs are slow
constexpr seconds retry_timeout{20};
constexpr std::chrono::microseconds pause{50'000};

std::vector<fs::path> pages() {
    std::vector<fs::path> found{DROVER_SOURCE "/README.md"};
    for (const auto& entry : fs::recursive_directory_iterator{DROVER_SOURCE "/docs"}) {
        // The READMEs below docs/ are an index and a description of sources, so they are skipped.
        const bool page = entry.path().extension() == ".md" && entry.path().stem() != "README";
        if (page) found.push_back(entry.path());
    }
    std::ranges::sort(found);
    return found;
}

// Searches the directories that are on the PATH of the test machines.
bool is_installed(const std::string& program) {
    constexpr std::array folders{"/usr/sbin/", "/usr/bin/", "/sbin/", "/bin/"};
    return std::ranges::any_of(folders,
                               [&](const char* folder) { return fs::exists(folder + program); });
}

// Returns the reason to skip a page that needs `program`, or an empty string if the program is
// available. "drover-0.3.0" names the binary of that release.
std::string why_missing(const std::string& program) {
    constexpr std::string_view earlier = "drover-";
    if (!program.starts_with(earlier)) {
        return is_installed(program) ? ""
                                     : "needs " + program + "; `make deps-engines` installs it";
    }
    const std::string release = program.substr(earlier.size());
    if (fs::exists(fs::path{DROVER_ENGINES} / release / "drover")) return {};
    return "skipped: it needs the program of release " + release +
           "; `make engine RELEASE=" + release + "` builds it";
}

std::string page_test_name(const testing::TestParamInfo<fs::path>& page) {
    std::string name = page.param.stem();
    std::ranges::replace(name, '-', '_');
    return name;
}

class Page : public testing::TestWithParam<fs::path> {
protected:
    void SetUp() override {
        if (const auto why = hosts::Site::refusal(); !why.empty()) GTEST_SKIP() << why;
        folder_ = fs::temp_directory_path() / ("drover-docs-" + std::to_string(::getpid()));
        site_ = std::make_unique<hosts::Site>();
    }
    void TearDown() override {
        machines_.clear();
        site_.reset();
        if (!folder_.empty()) fs::remove_all(folder_);
    }

    Machine& machine(const std::string& name) {
        if (machines_.empty()) first_ = name.empty() ? "machine" : name;
        const std::string& meant = name.empty() ? first_ : name;
        auto& found = machines_[meant];
        if (!found) found = std::make_unique<Machine>(*site_, meant, folder_);
        return *found;
    }

    // Runs the command once. Returns an error message, or an empty string if the exit code and the
    // output match the page.
    std::string try_once(const Command& command) {
        const auto ends = command.stays ? Machine::Ends::no : Machine::Ends::yes;
        const auto typed = machine(command.machine).type(command.text, ends);
        const auto shown = [&] { return missing_line(command.output, typed.output()); };
        const auto until = Clock::now() + command_timeout;
        while (command.stays ? !shown().empty() : !typed.ended()) {
            if (Clock::now() > until)
                return "after ten minutes \"" + shown() + "\" is not in:\n" + typed.output();
            ::usleep(pause.count());
        }
        if (command.stays) return {};
        if (typed.exit_code() != command.exit_code)
            return "it exited with " + std::to_string(typed.exit_code()) + ":\n" + typed.output();
        const auto missing = shown();
        return missing.empty() ? "" : "\"" + missing + "\" is not in:\n" + typed.output();
    }

    std::string run_with_retries(const Command& command) {
        const auto until = Clock::now() + retry_timeout;
        std::string failure = try_once(command);
        while (!failure.empty() && is_read_only(command.text) && Clock::now() < until) {
            ::usleep(pause.count() * 5);
            failure = try_once(command);
        }
        return failure;
    }

private:
    fs::path folder_;
    std::unique_ptr<hosts::Site> site_;
    std::map<std::string, std::unique_ptr<Machine>> machines_;
    std::string first_;
};

TEST_P(Page, does_what_it_shows) {
    std::ifstream stream{GetParam()};
    const std::string text{std::istreambuf_iterator<char>{stream}, {}};
    for (const std::string& program : needs_of(text)) {
        if (const std::string why = why_missing(program); !why.empty()) GTEST_SKIP() << why;
    }
    const auto actions = actions_of(text);
    // Create all machines first, so that they are set up in parallel.
    for (const auto& action : actions)
        std::visit([&](const auto& one) { machine(one.machine); }, action);
    for (const auto& action : actions) {
        if (const auto* file = std::get_if<File>(&action)) {
            machine(file->machine).write(file->path, file->content);
        } else {
            const auto& command = std::get<Command>(action);
            const auto failure = run_with_retries(command);
            if (failure.empty()) continue;
            // Stop at the first failure, because later commands depend on this one.
            FAIL() << GetParam().string() << ":" << command.line << ": " << command.text << "\n"
                   << failure;
        }
    }
}

// Hidden blocks set up the test machines, and some of them delete data. In a plain-text viewer they
// would look like steps to follow, so the installed pages must not contain them.
TEST(InstalledPages, hold_no_hidden_blocks) {
    const std::unique_ptr<FILE, int (*)(FILE*)> pipe{
        ::popen("dpkg-deb --fsys-tarfile '" DROVER_PACKAGE "' | tar -xO --wildcards '*/doc/*.md'",
                "r"),
        ::pclose};
    ASSERT_NE(pipe, nullptr);
    std::string text;
    for (int c = 0; (c = std::fgetc(pipe.get())) != EOF;) text += static_cast<char>(c);
    EXPECT_TRUE(text.contains("$ drover operator upgrade finalize\n"));
    for (const char* hidden : {"<!--", "\n-->", "begin-with-release", "rm -rf /var/lib/drover/*"})
        EXPECT_FALSE(text.contains(hidden)) << hidden;
}

INSTANTIATE_TEST_SUITE_P(Manual, Page, testing::ValuesIn(pages()), page_test_name);

}  // namespace
}  // namespace drover::docs
