// Records a node's engine, and replays the file whole, changed and cut short.
#include "sim/tools/replay/replay.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include "engine/schema/node.pb.h"
#include "engine/storage/bytes.hpp"
#include "io/disk/whole_file.hpp"
#include "io/recording/recorder.hpp"

namespace drover::sim {
namespace {

using namespace io::recording;
namespace fs = std::filesystem;

class Replay : public testing::Test {
protected:
    ~Replay() override { fs::remove_all(dir_); }

    // `tamper` runs at the end of each step.
    using Tamper = std::function<void(int step, std::vector<client::Effect>&)>;
    void record(int steps, std::uint64_t max_bytes = 1 << 20, const Tamper& tamper = {}) {
        auto node = std::make_shared<schema::Node>();
        node->set_id(std::string(16, 'n'));
        node->set_secret_id("PLANTED");
        ClientStart start;
        start.config.node = node;
        struct {
            client::Client engine;
            const Tamper& tamper;
            int count{};
            void step(Instant now, WallTime wall, const std::vector<client::Input>& inputs,
                      std::vector<client::Effect>& effects) {
                engine.step(now, wall, inputs, effects);
                if (tamper) tamper(++count, effects);
            }
        } host{start_engine(start).value(), tamper};
        const auto recorder = Recorder::open({dir_, keys_.public_pem, max_bytes, 2,
                                              [&](const std::string& why) { stop_ = why; }},
                                             start)
                                  .value();
        for (int i = 0; i < steps; ++i) {
            std::vector<client::Effect> effects;
            recorder->step(host, Instant{Duration{i}}, {},
                           std::vector<client::Input>{client::GarbageAsked{}}, effects);
        }
    }

    Result<ReplayReport> replayed(const ReplayOptions& options = {}) {
        auto reader = Reader::open(file_, keys_.private_pem);
        return reader.and_then([&](Reader& one) { return replay(one, options); });
    }

    KeyPair keys_ = generate_key_pair();
    fs::path dir_ = fs::temp_directory_path() / ("drover-replay-" + std::to_string(::getpid()));
    fs::path file_ = dir_ / "client-000001.rec";
    std::string stop_;
};

TEST_F(Replay, repeats_every_step_and_stops_at_any) {
    record(5);
    EXPECT_EQ(replayed().value().equal_steps, 5U);
    EXPECT_EQ(replayed().value().ending, Ending::stopped);
    EXPECT_EQ(replayed({.last_step = 2}).value().steps, 2U);
}

TEST_F(Replay, names_the_step_whose_effects_differ) {
    record(5, 1 << 20, [](int step, auto& effects) {
        if (step == 3) effects.pop_back();
    });
    EXPECT_TRUE(replayed().value().last_step_differs);
    EXPECT_EQ(replayed().value().steps, 3U);
}

TEST_F(Replay, each_changed_byte_names_its_step) {
    record(4);
    const std::string good = io::read_whole_file(file_, 1 << 20).value();
    std::size_t next_record = header_bytes;
    int step = -1;
    for (std::size_t at = 0; at < good.size(); ++at) {
        if (at == next_record) {
            next_record +=
                size_bytes + storage::ByteReader{std::string_view{good}.substr(at)}.u32();
            ++step;
        }
        std::string changed = good;
        changed[at] ^= '\x80';
        std::ofstream{file_} << changed;
        const auto report = replayed();
        const std::string message = report ? report->damage : report.error().message;
        EXPECT_NE(
            message.find(step < 0 ? "is damaged" : "step " + std::to_string(step) + " is damaged"),
            message.npos)
            << at << ": " << message;
    }
    std::ofstream{file_} << good.substr(0, good.size() - 1);
    EXPECT_EQ(replayed().value().ending, Ending::cut_off);
}

TEST_F(Replay, only_the_private_key_opens_a_recording) {
    record(2);
    EXPECT_FALSE(io::read_whole_file(file_, 1 << 20)->contains("PLANTED"));
    EXPECT_EQ(fs::status(file_).permissions(), fs::perms::owner_read | fs::perms::owner_write);
    EXPECT_FALSE(Reader::open(file_, generate_key_pair().private_pem));
    EXPECT_FALSE(Reader::open(file_, keys_.public_pem));
}

TEST_F(Replay, a_recording_keeps_its_limits) {
    record(100, 1000);
    EXPECT_LE(fs::file_size(file_), 1000U);
    EXPECT_TRUE(stop_.ends_with("has reached max_bytes"));
    EXPECT_EQ(replayed().value().ending, Ending::limit);
    record(1);
    EXPECT_TRUE(fs::exists(file_));
    record(1);
    EXPECT_FALSE(fs::exists(file_));
}

TEST_F(Replay, the_engine_runs_on_if_the_file_cannot_be_written) {
    std::ofstream{dir_} << "a file in the directory's place";
    int steps = 0;
    record(3, 1 << 20, [&](int step, auto&) { steps = step; });
    EXPECT_EQ(steps, 3);
    EXPECT_NE(stop_, "");
}

TEST_F(Replay, the_step_that_crashes_the_agent_is_in_the_file) {
    const auto crash = [](int step, auto&) {
        if (step == 4) std::abort();
    };
    EXPECT_EXIT(record(9, 1 << 20, crash), testing::KilledBySignal(SIGABRT), "");
    EXPECT_EQ(replayed().value().steps, 4U);
}

}  // namespace
}  // namespace drover::sim
