// The public headers compile beside the macros of windows.h and of Unreal Engine.
#ifdef _WIN32
#include <windows.h>
#endif

// libstdc++ and Boost do not compile beside these macros, so they come first.
#include <bits/stdc++.h>

#include <boost/describe.hpp>
#include <boost/mp11.hpp>

// NOLINTBEGIN: these imitate other projects' macros.
#define min(a, b) ((a) < (b) ? (a) : (b))
#define max(a, b) ((a) > (b) ? (a) : (b))
#define check(condition) static_cast<void>(condition)
#define verify(condition) check(condition)
#define ensure(condition) (condition)
#define PI 3.1415927F
// NOLINTEND

#include <syncline.h>

#include <syncline/described.hpp>
#include <syncline/doc.hpp>
#include <syncline/syncline.hpp>

void use_templates(const syncline::Node& node, syncline::Pending<syncline::DataObject>& pending) {
  (node.check)(node.as<int>());
  (node.check)(node.as<unsigned>());
  (node.check)(node.as<std::chrono::seconds>().count());
  pending.get(std::chrono::seconds(1));
}
