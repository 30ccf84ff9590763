// Patterns: ECMAScript's dialect, and no pattern that costs more than its length times the text's.
#include "schema/pattern.hpp"

#include <gtest/gtest.h>

#include <string>

#include "schema/tuning.hpp"

namespace syncline::schema {
namespace {

Result<Pattern> compile(const std::string& pattern) {
  Work work(kCompileSteps);
  return Pattern::compile(pattern, work);
}

bool matches(const std::string& pattern, const std::string& text) {
  const Result<Pattern> compiled = compile(pattern);
  EXPECT_TRUE(compiled.ok()) << pattern << ": " << compiled.error().message();
  Work work(kCheckSteps);
  return compiled.ok() && compiled->matches(text, work);
}

std::string refused(const std::string& pattern) {
  const Result<Pattern> compiled = compile(pattern);
  return compiled.ok() ? "compiled" : compiled.error().message();
}

TEST(Pattern, MatchesAnyPartUnlessAnchored) {
  EXPECT_TRUE(matches("b", "abc"));
  EXPECT_FALSE(matches("^b", "abc"));
  EXPECT_FALSE(matches("b$", "abc"));
  EXPECT_TRUE(matches("^abc$", "abc"));
  EXPECT_TRUE(matches("", ""));
  EXPECT_TRUE(matches("^$", ""));
  EXPECT_FALSE(matches("^$", "\n"));
}

TEST(Pattern, ChoosesAndGroups) {
  EXPECT_TRUE(matches("^(a|bc|)d$", "d"));
  EXPECT_TRUE(matches("^(?:a|bc|)d$", "bcd"));
  EXPECT_TRUE(matches("^(?<year>[0-9]{4})$", "2026"));
  EXPECT_FALSE(matches("^(a|b|c)$", "d"));
  EXPECT_TRUE(matches("^(a|b|c|d)$", "d"));
  EXPECT_TRUE(matches("^a|b$", "xb"));
}

TEST(Pattern, RepeatsAsOftenAsItSays) {
  EXPECT_TRUE(matches("^a*$", ""));
  EXPECT_TRUE(matches("^a+b?$", "aaab"));
  EXPECT_FALSE(matches("^a+$", ""));
  for (const std::string text : {"", "a", "aa", "aaa", "aaaa", "aaaaa"}) {
    EXPECT_EQ(matches("^a{2,4}$", text), text.size() >= 2 && text.size() <= 4) << text;
    EXPECT_EQ(matches("^a{3}$", text), text.size() == 3) << text;
    EXPECT_EQ(matches("^a{2,}$", text), text.size() >= 2) << text;
    EXPECT_EQ(matches("^a{0,2}$", text), text.size() <= 2) << text;
    EXPECT_EQ(matches("^(?:a{0})$", text), text.empty()) << text;
  }
  EXPECT_TRUE(matches("^(ab|c){2,3}?d$", "abcabd"));
  EXPECT_TRUE(matches("^(){1000000}$", ""));
  EXPECT_TRUE(matches("^(a*)*$", "aaa"));
}

TEST(Pattern, KnowsEcmascriptsClassesAndEscapes) {
  EXPECT_TRUE(matches(R"(^\d\w\s\D\W\S$)", "1_ x-y"));
  EXPECT_TRUE(matches(R"(^[^a-c\]\-]$)", "d"));
  EXPECT_FALSE(matches(R"(^[^a-c\]\-]$)", "-"));
  EXPECT_TRUE(matches(R"(^[a-]$)", "-"));
  EXPECT_TRUE(matches(R"(^\x41\u0042\u{43}\cJ\t\0$)", std::string("ABC\n\t\0", 6)));
  EXPECT_TRUE(matches(R"(^\uD83D\uDE00$)", "\xf0\x9f\x98\x80"));
  EXPECT_TRUE(matches("^.$", "\xf0\x9f\x98\x80"));
  EXPECT_FALSE(matches("^.$", "\xe2\x80\xa8"));
  EXPECT_TRUE(matches(R"(^\s$)", "\xc2\xa0"));
  EXPECT_TRUE(matches("^[]$|^[^]$", "\n"));
  EXPECT_TRUE(matches(R"(\bcat\b)", "a cat!"));
  EXPECT_FALSE(matches(R"(\bcat\b)", "concat"));
  EXPECT_TRUE(matches(R"(\Bcat)", "concat"));
}

TEST(Pattern, LooksAheadAndBehind) {
  const std::string password = R"(^(?=.*[a-z])(?=.*\d)(?!.*\s).{4,}$)";
  EXPECT_TRUE(matches(password, "12é3a"));
  EXPECT_FALSE(matches(password, "1234"));
  EXPECT_FALSE(matches(password, "a1 23"));
  EXPECT_TRUE(matches("a(?=(bc|d)+e$)", "abcdbce"));
  EXPECT_FALSE(matches("a(?=(bc|d)+e$)", "acbde"));
  EXPECT_TRUE(matches(R"((?<=^a😀)b)", "a😀b"));
  EXPECT_FALSE(matches(R"((?<!a)b)", "ab"));
  EXPECT_TRUE(matches(R"(^(?=😀é\b(?<=é)a(?!b)))", "😀éac"));
  EXPECT_FALSE(matches(R"(^(?=😀é\b(?<=é)a(?!b)))", "😀éab"));
  EXPECT_TRUE(matches("^(?:(?!ab).){3}$", "bba"));
  EXPECT_FALSE(matches("^(?:(?!ab).){3}$", "bab"));
  EXPECT_TRUE(matches("^(?=)", ""));
  EXPECT_FALSE(matches("(?!)", "a"));
}

TEST(Pattern, KnowsUnicodeProperties) {
  EXPECT_TRUE(matches(R"(^\p{Lu}\p{Letter}+$)", "Éloïse名"));
  EXPECT_FALSE(matches(R"(^\p{L}+$)", "a1"));
  EXPECT_TRUE(matches(R"(^[\P{L}x]+$)", "1x "));
  EXPECT_TRUE(matches(R"(^\p{Script=Greek}\p{Han}\p{gc=Nd}$)", "λ名٣"));
  EXPECT_FALSE(matches(R"(\p{sc=Grek})", "l"));
  EXPECT_TRUE(matches(R"(^\p{Extended_Pictographic}\p{Any}$)", "😀\xf4\x8f\xbf\xbf"));
}

TEST(Pattern, ReadsUnambiguousFormsOfOtherDialects) {
  EXPECT_TRUE(matches(R"(^a\ b\_\é$)", "a b_é"));
  EXPECT_TRUE(matches(R"(^[\w-.]+$)", "a-b.c"));
  EXPECT_FALSE(matches(R"(^[\w-.]+$)", "a,b"));
  EXPECT_TRUE(matches(R"(^{[a-z]+}\[\d]$)", "{ab}[1]"));
  EXPECT_TRUE(matches(R"(\A(?P<year>\d{4})\z)", "2026"));
  EXPECT_FALSE(matches(R"(\A\d{4}\Z)", "20261"));
}

TEST(Pattern, AnyLineMatchesAsItsGeneralFormDoes) {
  for (const char* text :
       {"", "key é", "a\nb", "\r", "a\xe2\x80\xa8", "\xe2\x80\xa9", "\xe2\x80\xa6"})
    EXPECT_EQ(matches("^(.*)$", text), matches("^(?:.*)$", text)) << text;
}

TEST(Pattern, RefusesWhatItCannotDo) {
  EXPECT_NE(refused(R"((a)\1)").find("backreferences"), std::string::npos);
  EXPECT_NE(refused(R"(\p{Klingon})").find("property \"Klingon\""), std::string::npos);
  EXPECT_NE(refused("(?i)a").find("inline flags"), std::string::npos);
  EXPECT_NE(refused("[[:alpha:]]").find("POSIX"), std::string::npos);
  for (const char* bad :
       {"(",           ")",     "a)",   "[",      "[b-a]", "*",         "a**", "a{2,1}",
        "{2}",         "[^]a]", "(?=a", "(?=a)*", "\\p{L", "\\p{sc=L}", "\\",  "\\u12",
        "\\u{110000}", "^*",    "(?x)", "\\y",    "a{2",   "\\ca{,}"})
    EXPECT_NE(refused(bad), "compiled") << bad;
}

TEST(Pattern, HostileOnesAreRefusedOrTakeLinearTime) {
  EXPECT_NE(refused("((a{100}){100}){100}"), "compiled");
  EXPECT_NE(refused("(((a{1000}){0}b){1000}){0}c"), "compiled");
  EXPECT_NE(refused(std::string(100, '(') + std::string(100, ')')), "compiled");
  const std::string text(50'000, 'a');
  for (const char* pattern :
       {"^(a+)+$", "^(a|aa)+$", "(a*)*b", "(.*){10}b", "(?=(a+)+b)", "(?<=(a+)+b)c"}) {
    const Result<Pattern> compiled = compile(pattern);
    ASSERT_TRUE(compiled.ok());
    Work work(kCheckSteps);
    (void)compiled->matches(text + "!", work);
    EXPECT_LT(work.steps(), 100 * text.size()) << pattern;
  }
}

TEST(Pattern, ReadsOnceWhatIsRepeated) {
  const std::string letters(1900, 'a');
  Work work(kCompileSteps);
  ASSERT_TRUE(Pattern::compile("[" + letters + "]{1990}", work).ok());
  EXPECT_LT(work.steps(), 2 * (letters.size() + 1990));
  // Copies lead where the first one does.
  EXPECT_TRUE(matches("^([ad]|(bc?){2}){3}$", "abcbd"));
  EXPECT_FALSE(matches("^([ad]|(bc?){2}){3}$", "abcd"));
  EXPECT_TRUE(matches("^([ad]|(bc?){2}){3,}$", "abcbdbbbb"));
  EXPECT_TRUE(matches("^((a|b){0,2}c){2,3}$", "abcbc"));
  EXPECT_FALSE(matches("^((a|b){0,2}c){2,3}$", "abacbc"));
  EXPECT_TRUE(matches("^((a|b|c){0,}d){2}$", "dcabd"));
}

TEST(Pattern, GivesUpAtTheLimit) {
  Work work(500);
  EXPECT_FALSE(compile("a*b")->matches(std::string(1000, 'a') + "b", work));
  EXPECT_TRUE(work.too_much());
}

}  // namespace
}  // namespace syncline::schema
