// Grows what a task can leave behind, under each reader of a task's files. The allocated bytes must
// grow no faster than the files, and the reader's longest step must not grow at all.
#include <gtest/gtest.h>

#include <fstream>
#include <future>

#include "agent/client/disk/disk_watch.hpp"
#include "agent/streams/file_streams.hpp"
#include "agent/streams/log_search.hpp"
#include "drivers/shared/logs/log_rotator.hpp"
#include "engine/schema/view.pb.h"
#include "io/os/directory.hpp"
#include "tests/engine/growth/allocation_meter.hpp"
#include "tests/io/temporary_directory.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;
using Wanted = FileRequest::Wanted;

// A short name would be read without an allocation.
const std::string task = "a-task-with-a-long-name", log_prefix = task + ".stdout";

void write_files(const fs::path& folder, const std::string& prefix, int count,
                 const std::string& content = "", int step = 1) {
    for (int i = 0; i < count; ++i)
        std::ofstream{folder / (prefix + std::to_string(i * step))} << content;
}

void nest_folders(const fs::path& top, int depth) {
    drivers::UniqueFd folder{os::open_file(top.string(), O_RDONLY | os::only_directory)};
    for (int level = 0; level < depth; ++level) {
        ASSERT_TRUE(os::make_directory_at(folder.get(), "d", 0700));
        folder.reset(os::open_at(folder.get(), "d", O_RDONLY | os::only_directory));
    }
}

void write_log(const fs::path& logs, const std::string& part, int count) {
    std::ofstream log{logs / (log_prefix + ".0")};
    for (int i = 0; i < count; ++i) log << part;
}

// Each fills the shared folder `alloc`.
const std::map<std::string, std::function<void(const fs::path&, int)>> leftovers{
    {"empty log files", [](auto& at, int n) { write_files(at / "logs", log_prefix + ".", n); }},
    {"log files with gaps",
     [](auto& at, int n) { write_files(at / "logs", log_prefix + ".", n, "line\n", 2); }},
    {"other names beside logs", [](auto& at, int n) { write_files(at / "logs", task, n); }},
    {"long names", [](auto& at, int n) { write_files(at / "data", std::string(240, 'n'), n); }},
    {"depth", [](auto& at, int n) { nest_folders(at / "data", n); }},
    {"lines", [](auto& at, int n) { write_log(at / "logs", std::string(400, '\n'), n); }},
    {"one line", [](auto& at, int n) { write_log(at / "logs", std::string(400, 'x'), n); }}};

struct Work {
    std::int64_t bytes{}, longest_step{};
};

// A neighbour on the same poller runs between the reader's steps.
Work work_of_stream(const fs::path& allocation, FileRequest request) {
    request.task = task;
    const growth::AllocationMeter meter{std::int64_t{1} << 40};
    Work work;
    std::promise<void> ended;
    Poller poller;
    const auto note_step = [&] {
        work.longest_step = std::max(work.longest_step, meter.bytes() - work.bytes);
        work.bytes = meter.bytes();
    };
    std::unique_ptr<FileStream> stream;
    auto neighbour = poller.begin([&, is_first = true]() mutable {
        if (std::exchange(is_first, false))
            stream = read_local_files(poller, {allocation.string(), {}}, request,
                                      {[](const FileChunk&) { return ChunkResult::yes; },
                                       [&](const std::optional<Error>& error) {
                                           EXPECT_FALSE(error) << error.value_or(Error{}).message;
                                           ended.set_value();
                                       }});
        note_step();
        return Duration{};
    });
    ended.get_future().wait();
    neighbour.reset();
    stream.reset();
    note_step();
    return work;
}

// These readers have a thread of their own, so only their sum counts.
Work work_of_call(const std::function<void()>& call) {
    const growth::AllocationMeter meter{std::int64_t{1} << 40};
    call();
    return {meter.bytes(), 0};
}

void search_whole_log(const fs::path& allocation) {
    for (LogSearch search{.pattern = "absent"};;) {
        search.before = search_log(allocation / "alloc/logs", task, search).value().before();
        if (search.before.empty()) return;
    }
}

void measure_disk(const fs::path& allocation) {
    std::promise<void> measured;
    std::once_flag once;
    const DiskWatch watch{
        allocation.parent_path(), std::chrono::milliseconds{20},
        [&](const auto&) { std::call_once(once, [&] { measured.set_value(); }); }};
    measured.get_future().wait();
}

// The task has written as many files of output as it has left behind.
void rotate_log(const fs::path& allocation, int files) {
    drivers::LogRotator rotator{allocation / "alloc/logs", log_prefix, {10, 1}};
    ASSERT_TRUE(rotator.open());
    EXPECT_TRUE(rotator.write(std::string(static_cast<std::size_t>(files / 50), 'x')));
}

// The last two readers remove files.
std::map<std::string, Work> work_of_readers(const std::string& leftover, int size) {
    const io::TemporaryDirectory node;
    const fs::path allocation = node.path() / Uuid{}.text();
    for (const char* const folder : {"alloc/logs", "alloc/data"})
        fs::create_directories(allocation / folder);
    write_log(allocation / "alloc/logs", "", 0);
    leftovers.at(leftover)(allocation / "alloc", size);
    std::map<std::string, Work> all{
        {"a log", work_of_stream(allocation, {})},
        {"the end of a log",
         work_of_stream(allocation, {.allocation = {}, .from_end = true, .offset = 100})},
        {"a file", work_of_stream(allocation, {.allocation = {},
                                               .wanted = Wanted::content,
                                               .path = "alloc/logs/" + log_prefix + ".0"})},
        {"a migration", work_of_stream(allocation, {.allocation = {}, .wanted = Wanted::kept})},
        {"a search", work_of_call([&] { search_whole_log(allocation); })},
        {"the disk watch", work_of_call([&] { measure_disk(allocation); })}};
    // A listing sorts its names in one step, which the limit of 100,000 bounds.
    for (const std::string folder : {"alloc/logs", "alloc/data"})
        all["a listing of " + folder].bytes =
            work_of_stream(allocation,
                           {.allocation = {}, .wanted = Wanted::listing, .path = folder})
                .bytes;
    all["the rotation"] = work_of_call([&] { rotate_log(allocation, size); });
    all["the removal"] = work_of_call([&] { EXPECT_TRUE(drivers::remove_tree(allocation)); });
    return all;
}

TEST(Growth, of_a_tasks_files_is_linear_and_read_in_bounded_steps) {
    constexpr int size = 1500, factor = 4;
    constexpr std::int64_t noise = 128 << 10;  // of the neighbour's own steps
    for (const auto& leftover : leftovers) {
        const auto small = work_of_readers(leftover.first, size);
        for (const auto& [reader, large] : work_of_readers(leftover.first, factor * size)) {
            SCOPED_TRACE(leftover.first + " under " + reader);
            EXPECT_LE(large.bytes, std::int64_t{2} * factor * small.at(reader).bytes + noise);
            EXPECT_LE(large.longest_step, 2 * small.at(reader).longest_step + noise);
        }
    }
}

}  // namespace
}  // namespace drover::agent
